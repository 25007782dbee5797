// `sslcrl` at each level of a certificate chain, in real TLS handshakes.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, it } from "node:test";
import { connect, createServer, getCACertificates, setDefaultCACertificates } from "node:tls";
import { readTlsOptions } from "../../../packages/postgres/src/driver/files.ts";
import { readSettings } from "../../../packages/postgres/src/driver/settings.ts";

/** Node.js reports the last of a chain's errors, which depends on the version of OpenSSL. */
const UNTRUSTED = /self-signed certificate|certificate revoked|CRL signature failure/;
const CHAIN = ["leaf", "intermediate"];

const folder = mkdtempSync(join(tmpdir(), "quorate-revocation-"));
after(() => rmSync(folder, { recursive: true }));

const read = (name: string): string => readFileSync(join(folder, name), "utf8");
const readBundle = (names: readonly string[]): string => names.map((name) => read(`${name}.crt`)).join("");

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

function openssl(command: string): string {
  return execFileSync("openssl", command.trim().split(" "), { cwd: folder, encoding: "utf8", stdio: "pipe" });
}

function createCertificate(name: string, options: string): void {
  const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`;
  openssl(`req -x509 ${key} -subj /O=${name}/CN=localhost -out ${name}.crt ${options}`);
}

function createCrl(issuer: string, revoked: readonly string[] = [], options = ""): string {
  const authority = `ca -config ca.cnf -cert ${issuer}.crt -keyfile ${issuer}.key`;
  write("index", "");
  for (const name of revoked) openssl(`${authority} -revoke ${name}.crt -crl_reason keyCompromise`);
  return openssl(`${authority} -gencrl ${options}`);
}

/** Connects to a server that sends this chain. Without roots, Node.js's authorities are trusted. */
async function handshake(chain: readonly string[], crls: string, roots = ["root"]): Promise<void> {
  const url = new URL("postgres://quorate@localhost/postgres?sslmode=verify-full&sslcertmode=disable");
  url.searchParams.set("sslcrl", write("crls", crls));
  if (roots.length > 0) url.searchParams.set("sslrootcert", write("roots", readBundle(roots)));
  const options = readTlsOptions(readSettings(url.href));

  const server = createServer({ key: read(`${chain[0]}.key`), cert: readBundle(chain) }).listen(0, "127.0.0.1");
  await once(server, "listening");

  const socket = connect({ ...options, host: "127.0.0.1", port: (server.address() as AddressInfo).port });
  await once(socket, "secureConnect").finally(() => {
    socket.destroy();
    server.close();
  });
}

write("ca.cnf", "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=1\n");
createCertificate("root", "-set_serial 200");
createCertificate("other", "-set_serial 200");
createCertificate("intermediate", "-CA root.crt -CAkey root.key");
createCertificate("leaf", "-CA intermediate.crt -CAkey intermediate.key");

it("refuses a chain if its leaf, intermediate or root is revoked", async () => {
  await handshake(CHAIN, createCrl("root") + createCrl("intermediate"));

  await assert.rejects(handshake(CHAIN, createCrl("root") + createCrl("intermediate", ["leaf"])), /revoked/);
  await assert.rejects(handshake(CHAIN, createCrl("intermediate") + createCrl("root", ["intermediate"])), /revoked/);
  await assert.rejects(handshake(CHAIN, createCrl("intermediate") + createCrl("root", ["root"])), UNTRUSTED);
});

it("refuses a revoked root that the server has reissued with another serial number", async () => {
  openssl("req -x509 -key root.key -subj /O=root/CN=localhost -out reissued.crt");
  const crls = createCrl("intermediate") + createCrl("root", ["root"]);

  await assert.rejects(handshake([...CHAIN, "reissued"], crls), UNTRUSTED);
});

it("still trusts another root with the same serial number", async () => {
  const crls = createCrl("root", ["intermediate", "root"]) + createCrl("other");

  await handshake(["other"], crls, ["root", "other"]);
  await assert.rejects(handshake(["root"], crls, ["root", "other"]), UNTRUSTED);
});

it("needs a current CRL for a self-signed certificate", async () => {
  const between = (from: number, to: number): string =>
    createCrl("root", [], `-crl_lastupdate ${from}0101000000Z -crl_nextupdate ${to}0101000000Z`);

  await handshake(["root"], between(1999, 2200));
  for (const crl of [between(2020, 2021), between(2199, 2200), createCrl("other")])
    await assert.rejects(handshake(["root"], crl), /CRL/);
});

it("doesn't trust a revoked root through Node.js's authorities", async (t) => {
  const authorities = getCACertificates();
  setDefaultCACertificates([...authorities, read("root.crt")]);
  t.after(() => setDefaultCACertificates(authorities));

  await handshake(["root"], createCrl("root"), []);
  for (const roots of [[], ["root"]])
    await assert.rejects(handshake(["root"], createCrl("root", ["root"]), roots), UNTRUSTED);
});

it("refuses a file that isn't a whole CRL", async () => {
  for (const crl of ["", read("root.crt"), createCrl("root").slice(0, 100)])
    await assert.rejects(handshake(["root"], crl), /sslcrl can't be used/);
});
