// A company's proxy on loopback, and host names that only it resolves.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request as forward, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { testAddress } from "@quorate/testkit";
import { bundle } from "../../../scripts/lib/bundle.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { lazy } from "../../support/fixtures.ts";

const HOST = "rpc.company.invalid";
const folder = mkdtempSync(join(tmpdir(), "quorate-proxy-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const [key, certificate] = [join(folder, "key.pem"), join(folder, "certificate.pem")];
const subject = ["-subj", `/CN=${HOST}`, "-addext", `subjectAltName=DNS:${HOST}`];
const curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"];
execFileSync("openssl", ["req", "-x509", "-nodes", ...curve, ...subject, "-keyout", key, "-out", certificate], {
  stdio: "ignore",
});

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  after(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const answer: RequestListener = (request, response) => {
  response.setHeader("content-type", "application/json");
  request.resume().on("end", () => response.end(JSON.stringify({ jsonrpc: "2.0", id: 0, result: "0x7a69" })));
};
const plainPort = await listen(createServer(answer));
const tlsPort = await listen(createTlsServer({ key: readFileSync(key), cert: readFileSync(certificate) }, answer));

/** What the proxy let through. */
const passed: string[] = [];
const credentials = `Basic ${btoa("ada:p@ss")}`;
const proxy = createServer((request, response) => {
  const { method, url = "", headers } = request;
  if (headers["proxy-authorization"] !== credentials) return void response.writeHead(407).end();
  passed.push(`${method} ${url}`);
  const target = { host: "127.0.0.1", port: plainPort, method, headers };
  request.pipe(forward(target, (reply) => reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers))));
}).on("connect", ({ url, headers }, socket) => {
  socket.on("error", () => {});
  if (headers["proxy-authorization"] !== credentials) return void socket.end("HTTP/1.1 407 Sign In\r\n\r\n");
  passed.push(`CONNECT ${url}`);
  socket.write("HTTP/1.1 200 OK\r\n\r\n");
  socket.pipe(connect(tlsPort, "127.0.0.1").on("error", () => {})).pipe(socket);
});
const proxyHost = `127.0.0.1:${await listen(proxy)}`;
const proxyUrl = `http://ada:p%40ss@${proxyHost}`;

function runNode(node: string, args: readonly string[], variables: Readonly<Record<string, string>>) {
  passed.length = 0;
  return promisify(execFile)(node, args, { env: { NODE_EXTRA_CA_CERTS: certificate, ...variables } });
}

/** A program that fetches its arguments. It's bundled like the CLI, so it also runs on a Node without TypeScript. */
const getFetcher = lazy(async () => {
  const entries = { proxy: "packages/cli/src/framework/proxy.ts" };
  await bundle({ entries, folder, external: /^node:/, place: (text) => text, whole: true });
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(
    join(folder, "fetch.js"),
    `import { useProxy } from "./proxy.js";
    await useProxy(process.env, { warn: console.error });
    for (const url of process.argv.slice(2))
      console.log(await fetch(url).then(async (reply) => (await reply.json()).result, () => "failed"));`,
  );
  return join(folder, "fetch.js");
});

test("a command reaches an RPC endpoint through the proxy", async () => {
  const main = [join(root, "packages/cli/src/main.ts"), "--home", join(folder, "home"), "--json"];
  const add = ["network", "add", "work", "--rpc", `https://${HOST}/key`, "--market", testAddress(1)];
  const { stdout } = await runNode(process.execPath, [...main, ...add], { HTTPS_PROXY: proxyUrl });
  assert.equal(JSON.parse(stdout).chainId, 31_337);
  assert.deepEqual(new Set(passed), new Set([`CONNECT ${HOST}:443`]));
  const show = [...main, "account", "show", testAddress(2), "--token", testAddress(3)];
  await assert.rejects(runNode(process.execPath, show, { HTTPS_PROXY: `http://ada:secret@${proxyHost}` }), {
    stdout: /The proxy refused your user name or password/,
  });
});

test("HTTPS is tunneled, HTTP is forwarded, and loopback stays direct", async () => {
  const urls = [`https://${HOST}/a`, `http://${HOST}/b`, `http://127.0.0.1:${plainPort}/c`];
  const variables = { https_proxy: proxyUrl, HTTP_PROXY: proxyUrl.replace("http://", "") };
  const { stdout, stderr } = await runNode(process.execPath, [await getFetcher(), ...urls], variables);
  assert.deepEqual([stdout, stderr], ["0x7a69\n".repeat(3), ""]);
  assert.deepEqual(passed, [`CONNECT ${HOST}:443`, `GET http://${HOST}/b`]);
});

test("says why a proxy doesn't work, without its password, and loopback still works", async () => {
  const urls = [`https://${HOST}`, `http://127.0.0.1:${plainPort}`];
  for (const [variables, reason] of [
    [{ HTTPS_PROXY: `http://ada:secret@${proxyHost}` }, /through the proxy 127.0.0.1:\d+ failed: .*407/],
    [{ HTTPS_PROXY: proxyUrl, NODE_EXTRA_CA_CERTS: "" }, /certificate.*NODE_EXTRA_CA_CERTS/],
    [{ HTTPS_PROXY: `ftp://ada:secret@${proxyHost}` }, /isn't an http:\/\/ or https:\/\/ URL/],
    [{ HTTPS_PROXY: `http://${proxyHost}#secret@${proxyHost}` }, /Percent-encode/],
  ] as const) {
    const { stdout, stderr } = await runNode(process.execPath, [await getFetcher(), ...urls], variables);
    assert.equal(stdout, "failed\n0x7a69\n");
    assert.match(stderr, reason);
    assert.doesNotMatch(stderr, /secret|p%40ss/);
  }
});
