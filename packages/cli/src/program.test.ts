import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Command } from "commander";
import { ExitCode } from "./framework/exit-codes.ts";
import { createOutput } from "./output/output.ts";
import { createProgram, run } from "./program.ts";

/** Every command with the words that lead to it. */
function paths(command: Command, words: readonly string[] = []): [readonly string[], Command][] {
  return [[words, command], ...command.commands.flatMap((child) => paths(child, [...words, child.name()]))];
}

async function runHere(argv: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  let out = "";
  let err = "";
  const code = await run(argv, (json) =>
    createOutput({
      json,
      stdout: { write: (text) => (out += String(text)) },
      stderr: { write: (text) => (err += String(text)) },
    }),
  );
  return { code, out, err };
}

/** Most options take two lines, and a terminal has 24. */
const OPTIONS_PER_SCREEN = 12;

const all = paths(await createProgram(() => {}));

test("has these commands, and the reference lists them all", () => {
  const leaves = all.filter(([, command]) => command.commands.length === 0).map(([words]) => words.join(" "));
  assert.deepEqual(leaves, [
    ...[
      "preview",
      "rules",
      "announce",
      "request",
      "run",
      "resume",
      "list",
      "offers",
      "cancel",
      "open",
      "watch",
      "result",
      "certify",
      "repeat",
      "map",
      "settle",
    ].map((name) => `job ${name}`),
    ...["list", "show", "publish", "add", "remove"].map((name) => `program ${name}`),
    ...["init", "build", "run", "inspect", "price"].map((name) => `package ${name}`),
    ...["try", "publish", "list", "show", "deposit", "withdraw", "keep", "retry"].map((name) => `order ${name}`),
    ...[
      "setup",
      "init",
      "deposit",
      "agent add",
      "agent list",
      "agent revoke",
      "start",
      "stop",
      "leave",
      "install",
      "status",
      "earnings",
      "list",
      "explain",
      "would-take",
    ].map((name) => `provider ${name}`),
    ...["check", "checks", "finish", "cancel", "erase", "ask", "status", "answer", "receipt", "verify"].map(
      (name) => `query ${name}`,
    ),
    ...["key", "card", "enroll", "recover", "recovery-keys", "record", "consent", "audit"].map(
      (name) => `subject ${name}`,
    ),
    ...[
      "setup",
      "init",
      "mapping",
      "import",
      "settle",
      "login",
      "codes",
      "register",
      "rename",
      "erase",
      "publish",
      "start",
      "stop",
      "leave",
      "install",
      "status",
      "earnings",
      "audit",
    ].map((name) => `data-provider ${name}`),
    ...["new", "import", "connect", "trust-signer", "list", "use", "show", "deposit", "withdraw", "claim"].map(
      (name) => `account ${name}`,
    ),
    ...["show", "accept", "founders", "allow", "deny", "forget"].map((name) => `trust ${name}`),
    ...["join", "launch", "serve", "compose"],
    ...[
      "add",
      "use",
      "list",
      "deploy",
      "deploy-draws",
      "deploy-orders",
      "export",
      "admit",
      "vote",
      "adopt",
      "check",
      "verify-bytecode",
    ].map((name) => `network ${name}`),
    ...["contribute", "close", "check"].map((name) => `ceremony ${name}`),
    "relay setup",
    "relay start",
    "relay install",
    "relay remove-link",
    ...["start", "install", "use", "list"].map((name) => `worker ${name}`),
    "migrate",
    "create",
    "devnet start",
    "devnet fund",
    "check",
    "backup",
    "restore",
    "completion",
  ]);
  const reference = readFileSync(new URL("../../../docs/reference/cli.md", import.meta.url), "utf8");
  for (const path of leaves) assert.ok(reference.includes(`# quorate ${path}\n`), `the reference lacks ${path}`);
});

for (const [words, command] of all) {
  const name = ["quorate", ...words].join(" ");

  test(`${name} has a description, and so does each of its options`, () => {
    assert.ok(command.description().length > 5, name);
    for (const { flags, description } of command.options) assert.ok(description.length > 5, `${name} ${flags}`);
  });

  test(`${name} --help exits with 0, as text and as one line of JSON`, async () => {
    const inWords = await runHere([...words, "--help"]);
    assert.equal(inWords.code, ExitCode.Ok);
    assert.ok(inWords.out.startsWith(`Usage: ${name}`), inWords.out);
    assert.equal(inWords.err, "");
    const inJson = await runHere([...words, "--help", "--json"]);
    assert.equal(inJson.out.split("\n").length, 2);
    assert.equal((JSON.parse(inJson.out) as { help: string }).help.trimEnd(), inWords.out.trimEnd());
  });

  const visible = command.options.filter(({ hidden }) => !hidden);
  if (visible.length <= OPTIONS_PER_SCREEN) continue;

  test(`${name} --help has an example, then the usual options, then the others in groups`, async () => {
    const { out } = await runHere([...words, "--help"]);
    const headings = out.match(/^\S.*:$/gm)?.filter((heading) => heading !== "Arguments:");
    assert.deepEqual(headings?.slice(0, 2), ["Example:", "Usual options:"]);

    for (const { flags, helpGroupHeading, mandatory } of visible) {
      assert.ok(helpGroupHeading, `add ${flags} to help-layouts.ts`);
      if (mandatory) assert.equal(helpGroupHeading, "Usual options:", flags);
      const group = visible.filter((option) => option.helpGroupHeading === helpGroupHeading);
      assert.ok(group.length <= OPTIONS_PER_SCREEN, `${helpGroupHeading} has ${group.length} options`);
    }

    const [, example = ""] = /^Example:\n +(.*)$/m.exec(out) ?? [];
    const flags: readonly string[] = example.match(/--[a-z-]+/g) ?? [];
    assert.ok(example.startsWith(`${name} `), example);
    for (const flag of flags)
      assert.ok(
        visible.some(({ long }) => long === flag),
        `the example has ${flag}`,
      );
    for (const { long = "", mandatory } of visible)
      assert.ok(!mandatory || flags.includes(long), `the example lacks ${long}`);
  });
}

/** The commands that someone finds by following the help down from the top. */
async function listShown(flags: readonly string[], words: readonly string[] = []): Promise<string[]> {
  const { out } = await runHere([...words, "--help", ...flags]);
  const children = all.find(([path]) => path.join() === words.join())?.[1].commands ?? [];
  if (children.length === 0) return [words.join(" ")];

  const shown = children.map((child) => child.name()).filter((name) => out.includes(`\n  ${name} `));
  return (await Promise.all(shown.map((name) => listShown(flags, [...words, name])))).flat();
}

test("the help opens with where to start, and lists the usual commands by role", async () => {
  const { out } = await runHere(["--help"]);
  assert.deepEqual(out.match(/^\S.*:$/gm)?.slice(0, 3), ["Start here:", "Get started:", "Run jobs:"]);
  assert.match(out, /^More commands: quorate --help --all$/m);
  assert.equal((await listShown([])).length, 41);
});

test("--help --all lists every command", async () => {
  const leaves = all.filter(([, command]) => command.commands.length === 0).map(([words]) => words.join(" "));
  assert.deepEqual(await listShown(["--all"]), leaves);
});

const misuse: readonly [readonly string[], RegExp][] = [
  [[], /quorate needs a command/],
  [["job"], /quorate job needs a command. See: quorate job --help/],
  [["jbo"], /unknown command 'jbo' \(Did you mean job\?\)/],
  [["preview"], /unknown command 'preview' \(Did you mean job preview\?\)/],
  [["job", "wach", "0x1"], /unknown command 'wach' \(Did you mean watch\?\)/],
  [["job", "watch"], /missing required argument 'job'. See: quorate job watch --help/],
  [["job", "request", "x.js"], /required option '--price <amount>' not specified/],
  [["job", "request", "x.js", "--price"], /option '--price <amount>' argument missing/],
  [["job", "list", "--prize", "5"], /unknown option '--prize'/],
  [["provider", "agent"], /quorate provider agent needs a command/],
  [["account", "use", "a", "b"], /too many arguments/],
];

for (const [argv, message] of misuse) {
  test(`"quorate ${argv.join(" ")}" is a usage error, as text and with --json in either position`, async () => {
    const inWords = await runHere(argv);
    assert.equal(inWords.code, ExitCode.Usage);
    assert.match(inWords.err, message);
    assert.match(inWords.err, /^USAGE_COMMAND_LINE: /);
    assert.equal(inWords.out, "");
    for (const given of [
      ["--json", ...argv],
      argv.length === 0 ? ["--json"] : [argv[0] ?? "", "--json", ...argv.slice(1)],
    ]) {
      const { code, out } = await runHere(given);
      assert.equal(code, ExitCode.Usage);
      assert.equal(out.split("\n").length, 2);
      const { error } = JSON.parse(out) as { error: { code: string; message: string } };
      assert.equal(error.code, "USAGE_COMMAND_LINE");
      assert.match(error.message, message);
    }
  });
}

test("prints the version as text and as JSON", async () => {
  const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as {
    version: string;
  };
  assert.equal((await runHere(["--version"])).out, `${version}\n`);
  assert.deepEqual(JSON.parse((await runHere(["--json", "--version"])).out), { version });
});

test("every exit code is in the guide and in the help", async () => {
  const guide = readFileSync(new URL("../../../docs/use/cli.md", import.meta.url), "utf8");
  const { out } = await runHere(["--help"]);
  for (const code of Object.values(ExitCode)) {
    assert.match(guide, new RegExp(`^\\| ${code} \\|`, "m"), `exit code ${code} in docs/use/cli.md`);
    assert.match(out, new RegExp(`\\b${code} `), `exit code ${code} in --help`);
  }
});
