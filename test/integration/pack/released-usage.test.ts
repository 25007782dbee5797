import assert from "node:assert/strict";
import { test } from "node:test";
import { findProgram, type Program } from "@quorate/programs";
import { createProgram } from "../../../packages/cli/src/program.ts";
import { checkOutRelease, importReleased, RELEASE_VERSIONS, type Release } from "../../../scripts/lib/releases.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { run } from "./install.ts";
import { listErrorCodes, listRouteParts } from "./released-usage.ts";

type Usage = { readonly commands: Record<string, readonly string[]>; readonly routes: readonly string[] };
type Command = Awaited<ReturnType<typeof createProgram>>;

/** Earlier releases had no generated references. */
const RELEASES = ["c8374195", ...RELEASE_VERSIONS] as const;

/** Lists the options of each command, such as `--home <folder>`. */
function listCommands(command: Command, name = "quorate"): Usage["commands"] {
  const children = command.commands.map((child) => listCommands(child, `${name} ${child.name()}`));
  return Object.assign({ [name]: command.options.map(({ flags }) => flags) }, ...children);
}

async function readUsage(release: Release | "c8374195"): Promise<Usage> {
  if (release === "c8374195")
    return JSON.parse(run("tar", ["xzOf", `released/${release}.tgz`, "./usage.json"], import.meta.dirname));

  const cli = await importReleased<{ createProgram: typeof createProgram }>(release, "packages/cli/src/program.ts");
  return {
    commands: listCommands(await cli.createProgram(() => {})),
    routes: listRouteParts(checkOutRelease(release)),
  };
}

function findCommand(parent: Command | undefined, [word, ...rest]: readonly string[]): Command | undefined {
  if (word === undefined) return parent;
  const child = parent?.commands.find((each) => [each.name(), ...each.aliases()].includes(word));
  return findCommand(child, rest);
}

/** Each spelling of an option, with whether it takes no value, one or several. The value's name may change. */
function listSpellings(flags: string): readonly string[] {
  const [names = "", value = ""] = flags.split(/ (?=[<[])/);
  return names.split(", ").map((name) => `${name} ${value.slice(0, 1)}${value.includes("...") ? "..." : ""}`);
}

for (const release of RELEASES) {
  test(`every command and option of release ${release} is still there`, async () => {
    const program = await createProgram(() => {});
    const { commands } = await readUsage(release);
    assert.ok(commands["quorate job run"]?.includes("--no-preview"));

    for (const [name, options] of Object.entries(commands)) {
      const command = findCommand(program, name.split(" ").slice(1)) ?? assert.fail(`${name} is gone`);
      const today = command.options.flatMap(({ flags }) => listSpellings(flags));
      const missing = options.flatMap(listSpellings).filter((spelling) => !today.includes(spelling));
      assert.deepEqual(missing, [], name);
    }
  });

  test(`every route of release ${release} keeps its parameters, statuses and members`, async () => {
    const { routes } = await readUsage(release);
    assert.ok(routes.includes("relay paths /v1/profiles get responses 200"));

    const today = new Set(listRouteParts(root));
    assert.deepEqual(
      routes.filter((part) => !today.has(part)),
      [],
    );
  });
}

for (const release of RELEASE_VERSIONS) {
  test(`every error code of release ${release} is still there`, () => {
    const codes = listErrorCodes(checkOutRelease(release));
    assert.ok(codes.includes("RUN_ID_REUSED"));

    const today = listErrorCodes(root);
    const missing = codes.filter((code) => !today.includes(code));
    assert.deepEqual(missing, []);
  });

  test(`every ready program of release ${release} keeps its code`, async () => {
    const { programs } = await importReleased<{ programs: Program[] }>(release, "packages/programs/src/index.ts");
    assert.ok(programs.length > 0);
    for (const { name, version, sha256 } of programs)
      assert.equal(findProgram(`${name}@${version}`)?.sha256, sha256, `${name}@${version}`);
  });
}
