// The MCP template, through the official client.
import assert from "node:assert/strict";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport, type StdioServerParameters } from "@modelcontextprotocol/client/stdio";
import type { User } from "../support/user.ts";
import { createProject } from "./projects.ts";

const IDS = ["may", "june"];
const JOB = { program: "totals", files: { "hours.csv": "group,amount\nAda,7.5\nAda,6.25\n" } };

async function startServer(parameters: StdioServerParameters) {
  const client = new Client({ name: "test", version: "1.0.0" });
  await client.connect(new StdioClientTransport({ ...parameters, stderr: "ignore" }), { timeout: 300_000 });

  async function call(name: string, input: Record<string, unknown>) {
    for (let next = { name, arguments: input }; ; ) {
      const { content } = await client.callTool(next, { timeout: 300_000 });
      const reply = JSON.parse((content[0] as { text: string }).text);
      if (reply.status !== "running") return reply;
      next = { name: "wait_for_result", arguments: { id: reply.id } };
    }
  }
  return { call, [Symbol.asyncDispose]: () => client.close() };
}

export async function runMcpServer(user: User): Promise<void> {
  const { run } = await createProject(user, "mcp");
  const [fund = "", configuration = ""] = (await run("npm run --silent setup")).match(/(?<=^ {2}).+/gm) ?? [];
  await run(fund);
  // One job fits, and two don't.
  await run("sed -i s/DAILY_BUDGET=10/DAILY_BUDGET=0.6/ .env");

  const env = JSON.parse(await run("node -p 'JSON.stringify(process.env)'"));
  const parameters = { ...JSON.parse(configuration).mcpServers.quorate, env };
  await using server = await startServer(parameters);

  const { programs } = await server.call("list_programs", {});
  assert.ok(programs.some(({ name }: { name: string }) => name === "totals"));

  const preview = await server.call("preview_job", JOB);
  assert.match(preview.text, /13\.75/);
  assert.match(preview.likelyCost, /^0\.\d+ tUSD$/);
  assert.equal((await server.call("preview_job", { program: "key.js=.env", files: {} })).code, "USAGE_FILE");

  const long = await server.call("preview_job", { program: "a.js", files: { "a.js": 'print("x".repeat(30000))' } });
  assert.deepEqual([long.text.length, /of 30001 bytes/.test(long.cut)], [20_000, true]);

  const empty = await server.call("run_job", { id: "empty", program: "a.js", files: { "a.js": "1" } });
  assert.match(empty.message, /result is empty.+Nothing was requested or paid\.$/);

  const runBoth = ({ call }: typeof server) => Promise.all(IDS.map((id) => call("run_job", { ...JOB, id })));
  const replies = await runBoth(server);
  const outcomes = replies.map(({ code, status }) => code ?? status);
  assert.deepEqual(outcomes.toSorted(), ["DAILY_BUDGET_SPENT", "done"], JSON.stringify(replies));
  const { jobId, text, tables } = replies[outcomes.indexOf("done")];
  assert.equal(text, preview.text);

  // A new process has only what was stored.
  await using restarted = await startServer(parameters);
  const polled = await restarted.call("wait_for_result", { id: IDS[outcomes.indexOf("done")] });
  assert.deepEqual([polled.jobId, polled.text, polled.tables], [jobId, text, tables]);
  assert.equal((await restarted.call("wait_for_result", { id: "july" })).code, "RUN_UNKNOWN");

  const summarize = (all: typeof replies) => all.map(({ code, jobId }) => code ?? jobId);
  assert.deepEqual(summarize(await runBoth(restarted)), summarize(replies));

  const { certificate } = await restarted.call("certify_job", { jobId, shows: "program" });
  const checked = await restarted.call("check_certificate", { certificate, program: "totals" });
  assert.deepEqual([checked.verdict, checked.result.text], ["accepted", text]);

  const other = await restarted.call("check_certificate", { certificate, program: "draw" });
  assert.deepEqual([other.verdict, other.result], ["refused", undefined]);
}
