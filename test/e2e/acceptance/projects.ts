// The projects of `quorate create`: installed, tested and run.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { testPeople } from "@quorate/sdk/testing";
import { freePorts, startPostgres, until } from "@quorate/testkit";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { readSdkExample } from "../support/examples.ts";
import { getForge } from "../support/foundry.ts";
import type { Running, User } from "../support/user.ts";
import { checkGuideImports } from "./guide-imports.ts";
import { openTerminal } from "./terminal.ts";

const LOCAL_HOME = "--home .quorate/devnet/requester";

type Project = {
  run(script: string): Promise<string>;
  /** Runs `npm start` until the server listens. */
  serve(variables?: Record<string, string>): Promise<Running & { readonly url: string }>;
};

/** Each project's `node_modules`, by its dependencies. */
const installations = new Map<string, Promise<string>>();

/** Projects with the same dependencies share one `npm install`. */
async function installDependencies(folder: string, run: Project["run"]): Promise<void> {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const key = JSON.stringify([dependencies, devDependencies]);

  const earlier = installations.get(key);
  if (earlier !== undefined) {
    await run(`cp -al "${await earlier}" .`);
    return;
  }

  const installing = run("npm install --no-audit").then(() => join(folder, "node_modules"));
  installations.set(key, installing);
  await installing;
}

export async function createProject(
  user: User,
  template: string,
  variables: Record<string, string> = {},
): Promise<Project> {
  const terminal = openTerminal(user, "my projects");
  await terminal.run(`quorate create ${template} ${template}`);

  const cwd = join(user.folder, "my projects", template);
  const env = { QUORATE_HOME: join(cwd, "..", "state"), ...variables };
  async function run(script: string): Promise<string> {
    const { code, stdout, log } = await user.shell(script, { cwd, env });
    assert.equal(code, 0, `${script}\n${log}`);
    return stdout;
  }

  // As if the local market had been started here.
  await run("ln -s ../../.quorate");
  await run("grep -x /.quorate .gitignore");
  await installDependencies(cwd, run);
  assert.match(await run("npm test"), /pass [1-9]|[1-9] passing/);

  return {
    run,
    async serve(more = {}) {
      const port = await freePorts(1);
      const server = user.open("npm start", { cwd, env: { ...env, ...more, PORT: `${port}` } });
      await server.waitFor(/ is at http/);
      return { ...server, url: `http://127.0.0.1:${port}` };
    },
  };
}

export async function runLender(user: User): Promise<void> {
  const { run, serve } = await createProject(user, "lender");
  const { url, stop } = await serve();
  assert.match(await (await fetch(`${url}/quorate-receipt.js`)).text(), /customElements/);

  const form = new URLSearchParams(testPeople.above);
  const applied = await fetch(`${url}/apply`, { method: "POST", body: form });
  assert.equal(applied.status, 200);
  const [cookie = "", application] = applied.headers.get("set-cookie")?.match(/^application=([^.]+)[^;]+/) ?? [];
  const body = new URLSearchParams({ viewer: "test" });
  const decide = () => fetch(`${url}/decision/${application}`, { method: "POST", headers: { cookie }, body });
  const pending = (await (await decide()).json()) as { readonly id: string };

  // Repeating the site's call lets the test person reply. lender.spec.ts does it in a browser.
  const check = {
    id: pending.id,
    statement: { attribute: "annual income", atLeast: "100000 USD" },
    identityDocument: testPeople.above,
    maxPrice: "25",
    askerName: "Harbor Loans",
    returnUrl: `${url.replace("127.0.0.1", "localhost")}/result?application=${application}`,
    answerAs: "above",
  };
  await run(`node --input-type=module --eval '
    import { connect } from "quorate/sdk/node";
    import { testWallet } from "quorate/sdk/testing";
    const quorate = await connect({ network: "local", wallet: testWallet() });
    await quorate.startCheck(${JSON.stringify(check)});'`);

  const decision = await (await decide()).text();
  assert.match(decision, /"approved":true/, (await stop()).log + decision);

  assert.match(await run(`node --input-type=module --eval '${readSdkExample()}'`), /^42, for [\d.]+ tUSD$/m);
  await checkGuideImports(run);
}

export async function runBackend(user: User): Promise<void> {
  // Its own account, because the lender's goes on using files.
  const key = generatePrivateKey();
  const { run, serve } = await createProject(user, "backend", { PRIVATE_KEY: key });
  await run(`quorate ${LOCAL_HOME} devnet fund ${privateKeyToAddress(key)} --amount 5000`);
  const table = await run("sed '1s/$/,Status/; 1!s/$/,paid/' hours.csv");

  let server = await serve();
  async function post(key: string, body: string, status: number) {
    const headers = { "Idempotency-Key": key, "Content-Type": "text/csv" };
    const response = await fetch(`${server.url}/reports`, { method: "POST", headers, body });
    assert.equal(response.status, status, server.log());
    return response.json();
  }

  const readReport = async () => (await fetch(`${server.url}/reports/may`)).json();

  // Another process finishes the job.
  await post("may", table, 202);
  await server.kill();
  server = await serve();
  await until(async () => (await readReport()).certificate ?? undefined, {
    timeoutMs: 180_000,
    everyMs: 500,
    what: "the report",
  });

  const report = await readReport();
  assert.match(report.result, /13\.75/);
  assert.match(report.tables.join(), /Status/);
  assert.match((await post("april", `${table}Cem,1,refunded\n`, 422)).error, /"Status" isn't used.*table\.mapping/s);
  const check = `npx --no-install quorate ${LOCAL_HOME} check ${server.url}${report.certificate} --program totals`;
  assert.match(await run(`${check} || echo exit code $?`), /^Accepted by.*^exit code 6$/ms);

  // The next start moves everything into PostgreSQL.
  await server.kill();
  await using postgres = await startPostgres();
  server = await serve({ DATABASE_URL: `${postgres.url}?schema=public&pgbouncer=true` });
  await run("rm -r certificates");
  assert.equal((await fetch(server.url + report.certificate)).status, 200);
  assert.equal((await post("may", table, 202)).status, "finished");
  assert.deepEqual(await readReport(), report);
  await post("may", `${table}Cem,1,paid\n`, 409);
  await post("june", "group,amount\nAda,many\n", 422);
  await server.stop();
}

export async function runConsumer(user: User, rpc: string): Promise<void> {
  const forge = getForge();
  // Foundry doesn't share the nonce lock of the other projects' wallet.
  const key = generatePrivateKey();
  const { run } = await createProject(user, "consumer", { ...forge.env, FORGE: forge.path, PRIVATE_KEY: key });
  await run(`quorate ${LOCAL_HOME} devnet fund ${privateKeyToAddress(key)} --amount 5000`);

  const printed = await run("npm start");
  assert.match(printed, /^There are 664579 primes below 10000000\.$/m);

  assert.match(await run('"$FORGE" test'), /3 passed; 0 failed/);
  await run(`"$FORGE" script script/Deploy.s.sol --broadcast --rpc-url ${rpc} --private-key ${key}`);
  // A dry run leaves the address alone, or the order below would fail.
  await run(`"$FORGE" script script/Deploy.s.sol --rpc-url ${rpc} --private-key ${key}`);
  const { address } = JSON.parse(await run("cat deployment.json"));
  assert.doesNotMatch(printed, new RegExp(address, "i"));
  assert.match(await run("npm run order -- 100"), /^There are 25 primes below 100\.$/m);
}
