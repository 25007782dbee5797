import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import { cidOf, RAW_CODEC } from "@quorate/core/internal";
import { startRelay } from "@quorate/relay";
import { testDomain, testHash } from "@quorate/testkit";
import { encodeEnvelope, encodeProfile, signEnvelope, signProfile } from "@quorate/wire/internal";
import { Command, Option } from "commander";
import { privateKeyToAccount } from "viem/accounts";
import * as z from "zod";
import { root } from "../lib/workspace.ts";
import { renderCli } from "./cli.ts";
import { renderContracts } from "./contracts.ts";
import { relocateLinks } from "./markdown.ts";
import { listMembers, toJsonSchema } from "./schema.ts";
import { createSectionRenderer, renderMembers } from "./settings.ts";

describe("links in a copy of the documentation", () => {
  const locate = (path: string): string | undefined =>
    path === "README.md" ? "project/readme.md" : /^docs\/(.*)/.exec(path)?.[1];
  const relocate = (text: string): string => relocateLinks(text, "docs/use/a.md", locate);

  it("follow files that moved, and keep their anchors", () => {
    assert.equal(relocate("[b](b.md#x) [up](../../README.md#y)"), "[b](b.md#x) [up](../project/readme.md#y)");
    assert.equal(
      relocateLinks('<img src="docs/a.svg"> ![a](docs/a.svg)', "README.md", locate),
      '<img src="../a.svg"> ![a](../a.svg)',
    );
  });

  it("become a path in the repository if the file is missing", () => {
    assert.equal(relocate("See [the\nexample](../../test/a.ts)."), "See the\nexample (`test/a.ts` in the repository).");
    assert.equal(relocate("See [`a.ts`](../../test/a.ts)."), "See `test/a.ts` in the repository.");
    assert.equal(relocate("See the repository's [a.ts](../../test/a.ts)."), "See the repository's `test/a.ts`.");
  });

  it("stay as they are in code, within a page and to other sites", () => {
    const text = "`a[0](../../x)` [a](#a) [b](https://example.com)\n```js\nhandlers[0](../../x);\n```";
    assert.equal(relocate(text), text);
  });
});

describe("references", () => {
  it("list nested commands with their options", () => {
    const program = new Command("tool").description("does things");
    program
      .command("job")
      .description("jobs")
      .command("run <file>")
      .description("run a job")
      .requiredOption("--price <amount>", "a | b, unlike --fee")
      .addOption(new Option("--refused", "only for other commands").hideHelp())
      .addHelpText("after", "\nAn example.");
    const page = renderCli(program);
    for (const line of [
      "### tool job run",
      "`tool job run <file>`",
      "| `--price <amount>` | (required) a \\| b, unlike `--fee` |",
      "An example.",
    ])
      assert.ok(page.split("\n").includes(line), line);
    assert.doesNotMatch(page, /--refused/);
  });

  it("describe a set of shared options once, but repeat a single one", () => {
    const program = new Command("tool");
    for (const [name, letters] of Object.entries({ first: "abcd", second: "abcd", third: "a" })) {
      const command = program.command(name);
      for (const letter of letters) command.option(`--${letter}`, "a switch");
    }

    const page = renderCli(program);
    assert.deepEqual(page.match(/(?<=^\| `--)\w/gm), ["a", "b", "c", "d", "a"]);
    assert.ok(page.includes("Also takes the other options of [`tool first`](#tool-first).\n"));
  });

  it("name the shared options, or the missing ones if those are fewer", () => {
    const program = new Command("tool");
    for (const [name, letters] of Object.entries({ first: "abcdefghi", second: "abcd", third: "bcdefghi" })) {
      const command = program.command(name);
      for (const letter of letters) command.option(`--${letter}`, "a switch");
    }

    const page = renderCli(program);
    assert.ok(page.includes("As for [`tool first`](#tool-first): `--a`, `--b`, `--c`, `--d`."));
    assert.ok(page.includes("Also takes the other options of [`tool first`](#tool-first), except `--a`."));
  });

  it("describe an option of many commands once, and name it under each", () => {
    const program = new Command("tool");
    for (const name of "abcd") program.command(name).option("--token <token>", "a token");
    program.command("e").option("--token <token>", "another meaning");

    const page = renderCli(program);
    assert.deepEqual(page.match(/(?<=<token>` \| )[a-z ]+(?= \|)/g), ["a token", "another meaning"]);
    assert.equal(page.match(/^\[Common options\]\(#common-options\): `--token`\.$/gm)?.length, 4);
  });

  it("name a setting that an earlier section has, unless one of its members differs", () => {
    const listSettings = (cap: number): ReturnType<typeof listMembers> => {
      const gas = z.object({ cap: z.int().default(cap).describe("The cap.") }).describe("Gas.");
      return listMembers(toJsonSchema(z.object({ port: z.int().describe("A port."), gas })));
    };
    const renderSection = createSectionRenderer();
    renderSection("First file", listSettings(1));

    const second = renderSection("Second file", listSettings(2));
    assert.deepEqual(second.match(/(?<=^\| `)[\w.]+/gm), ["gas", "gas.cap"]);
    assert.ok(second.includes("As under [First file](#first-file): `port`."));
  });

  it("describe a common parameter once, and leave an error's cause to the error reference if it's there", () => {
    const functions = Array.from(
      "abcd",
      (name) => `/// @param token the token\nfunction ${name}(address token) external;`,
    );
    const source = `interface Desk {
${functions.join("\n")}
/// @notice Known to the SDK.
/// @param deadline in Unix seconds
error SetTooLate(uint40 deadline);
/// @notice Known only here.
error Closed();
}`;

    assert.ok(renderContracts({ "contracts/Desk.sol": source }).includes("Known to the SDK."));

    const page = renderContracts({ "contracts/interfaces/Desk.sol": source });
    assert.equal(page.match(/^\| `token` \| the token \|$/gm)?.length, 1);
    assert.ok(page.includes("| `SetTooLate(uint40 deadline)` | `deadline`: in Unix seconds. |"));
    assert.ok(page.includes("| `Closed()` | Known only here. |"));
  });

  it("show each setting's type and default, and refuse one without a description", () => {
    const amount = z.string().regex(/^\d+$/).transform(BigInt);
    const schema = z.object({
      gas: z.object({ cap: amount.default(5n).describe("The cap.") }).describe("Gas."),
      ports: z.array(z.object({ port: z.int().min(0).max(9).describe("A port.") })).optional(),
    });
    const members = listMembers(toJsonSchema(schema));
    assert.throws(() => renderMembers(members), /need a doc comment: ports$/);
    assert.deepEqual(
      renderMembers(members.filter(({ path }) => path !== "ports"))
        .split("\n")
        .slice(2),
      [
        "| `gas` | object | required | Gas. |",
        '| `gas.cap` | decimal string | `"5"` | The cap. |',
        "| `ports[].port` | integer, 0 to 9 | required | A port. |",
      ],
    );
  });

  it("show a contract's NatSpec and the types that it uses, without bodies or private members", () => {
    const source = `struct Inner { uint8 a; }
struct Outer { Inner inner; }
struct Unused { uint8 a; }
contract Desk {
    /// @notice Pays ‖ and emits {Paid}.
    /// @dev Requirements:
    /// - the caller is known.
    /// Warning: it's final.
    /// @param order what to pay
    function pay(Outer calldata order) external { hide(); }
    function hide() private {}
}`;
    const page = renderContracts({ "contracts/Desk.sol": source });
    assert.match(page, /^function pay\(Outer calldata order\) external\n```\n\nPays ‖ and emits `Paid`\.$/m);
    assert.match(page, /^- the caller is known\.\n\nWarning: it's final\.$/m);
    assert.match(page, /^\| `order` \| what to pay \|$/m);
    assert.match(page, /^### Inner$/m);
    assert.doesNotMatch(page, /Unused|hide/);
  });

  it("describe the requests and responses of a running relay", async (t) => {
    const api = JSON.parse(readFileSync(join(root, "docs/reference/relay-api.openapi.json"), "utf8"));
    const dataDir = mkdtempSync(join(tmpdir(), "quorate-docs-"));
    const relay = await startRelay({ dataDir, markets: [testDomain], port: 0 });
    t.after(() => relay.close().finally(() => rmSync(dataDir, { recursive: true, force: true })));

    const signer = privateKeyToAccount(testHash(1));
    const createdAt = Math.floor(Date.now() / 1000);
    const times = { createdAt, expiry: createdAt + 600 };
    const [topic, block] = [testHash(2), Uint8Array.of(1, 2, 3)];
    const draft = { kind: "redelivery", topic, body: { reason: "lost" }, ...times } as const;
    const body = { name: "Example", agents: [], engines: [], endpoints: [] };
    const values: Record<string, string> = { topic, provider: signer.address, cid: String(cidOf(RAW_CODEC, block)) };
    const assertMatches = (content: Record<string, { schema: { $ref: string } }>, json: unknown): void => {
      const name = content["application/json"]?.schema.$ref.split("/").at(-1) ?? "";
      z.fromJSONSchema(api.components.schemas[name]).parse(json);
    };

    for (const [method, path, status, sent] of [
      ["POST", "/v1/messages", 201, encodeEnvelope(await signEnvelope(draft, signer, testDomain))],
      ["GET", "/v1/topics/{topic}/messages", 200],
      ["GET", "/v1/profiles/{provider}", 404],
      ["PUT", "/v1/profiles/{provider}", 201, encodeProfile(await signProfile({ body, ...times }, signer, testDomain))],
      ["GET", "/v1/profiles/{provider}", 200],
      ["PUT", "/ipfs/{cid}", 201, block],
      ["PUT", "/ipfs/{cid}", 200, block],
      ...["/v1/blocks/{cid}", "/v1/profiles", "/v1/terms", "/v1/info", "/health", "/ready"].map(
        (each) => ["GET", each, 200] as const,
      ),
    ] as const) {
      const { requestBody, responses } = api.paths[path][method.toLowerCase()];
      if (sent !== undefined && sent !== block) assertMatches(requestBody.content, sent);
      const url = new URL(
        path.replace(/\{(\w+)\}/, (_, name: string) => values[name] ?? ""),
        relay.url,
      );
      const response = await fetch(url, {
        method,
        headers: { "content-type": Object.keys(requestBody?.content ?? {}).join() },
        ...(sent && { body: sent === block ? block : JSON.stringify(sent) }),
      });
      assert.equal(response.status, status, `${method} ${path}`);
      assertMatches((status < 400 ? responses[status] : api.components.responses.Error).content, await response.json());
    }
  });
});
