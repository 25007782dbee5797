// The SDK and the Solidity interfaces from one install, as docs/integrate/sdk.md describes it. command.test.ts checks
// that git gives the same files as the whole packed file.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { after, before, describe, it } from "node:test";
import { runInNewContext } from "node:vm";
import { build } from "esbuild";
import { createHardhatRuntimeEnvironment } from "hardhat/hre";
import { listFiles, writeFiles } from "../../../scripts/lib/emit.ts";
import { collectInterfaces } from "../../../scripts/lib/interfaces.ts";
import { ALL_LIBRARIES, SDK_LIBRARIES } from "../../../scripts/lib/libraries.ts";
import { entriesOf, isInternal, readManifest, root } from "../../../scripts/lib/workspace.ts";
import { runExamples } from "../sdk/guide.ts";
import { consumerOptions, importedNames, ourErrors, recordedNames } from "./consumer.ts";
import { getOldestNode, install, run } from "./install.ts";
import { packOnce } from "./packed.ts";

const viem = `viem@${readManifest(join(root, "packages", "sdk")).dependencies?.viem}`;

/** Clients from the project's own viem, and one mistake that proves that the types aren't `any`. */
const CLIENTS = `import { createPublicClient, createWalletClient, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { mainnet } from "viem/chains";
import type { MarketClient } from "quorate/sdk";
const [chain, transport] = [mainnet, http()];
const wallet = createWalletClient({ account: privateKeyToAccount("0x01"), chain, transport });
export const client: MarketClient = { public: createPublicClient({ chain, transport }), wallet, chainId: 1, market: "0x01" };
// @ts-expect-error A wallet client can't read contracts.
export const wrong: MarketClient = { ...client, public: wallet };
`;

const CONNECT = `import { connect, type ConnectOptions } from "quorate/sdk";
declare const connectOptions: ConnectOptions;
// @ts-expect-error: a connection is typed, and takes no number as a price
connect(connectOptions).then((quorate) => quorate.runJob({ program: "a.js", maxPrice: 1 }));
`;

for (const { file, libraries, maxMegabytes } of [
  { file: "slim", libraries: SDK_LIBRARIES, maxMegabytes: 80 },
  { file: "quorate", libraries: ALL_LIBRARIES, maxMegabytes: 170 },
]) {
  const entries = libraries
    .flatMap((name) =>
      entriesOf(readManifest(join(root, "packages", name))).map(({ subpath }) => ({
        name,
        subpath,
        specifier: posix.join("quorate", name, subpath),
      })),
    )
    .filter(({ subpath }) => !isInternal(subpath))
    .filter(
      ({ specifier }) => file !== "slim" || !["quorate/abi/artifacts", "quorate/sdk/queries"].includes(specifier),
    );

  describe(`one install of the packed file "${file}"`, () => {
    let project = "";
    let installed = "";
    const evaluate = (program: string): string =>
      run(getOldestNode(), ["--input-type=module", "--eval", program], project);

    before(async () => {
      // Outside of the repository, so that nothing resolves to the workspace by accident.
      project = mkdtempSync(join(tmpdir(), "quorate-sdk-"));
      installed = join(project, "node_modules", "quorate");
      writeFileSync(join(project, "package.json"), '{"name":"consumer","version":"1.0.0","type":"module"}');
      install(project, (await packOnce())[file] ?? "", viem);
    });
    after(() => rmSync(project, { recursive: true, force: true }));

    it(`takes less than ${maxMegabytes} MB with viem, and has no interpreter or proving key twice`, (t) => {
      const modules = join(project, "node_modules");
      const sizes = listFiles(modules).map((path) => ({ path, bytes: statSync(join(modules, path)).size }));
      const ours = sizes.filter(({ path }) => path.startsWith("quorate/"));
      const [total = 0, own] = [sizes, ours].map((files) => files.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6);
      t.diagnostic(`${total.toFixed(1)} MB, of which quorate has ${own?.toFixed(1)}`);
      assert.ok(total < maxMegabytes, `${total} MB`);
      const hashes = ours
        .filter(({ path }) => /\.(br|zkey)$/.test(path))
        .map(({ path }) =>
          createHash("sha256")
            .update(readFileSync(join(modules, path)))
            .digest("hex"),
        );
      assert.equal(new Set(hashes).size, hashes.length);
    });

    it("runs the guide's example on the oldest Node", (t) =>
      runExamples(t, [file === "slim" ? "confirm.mjs" : "first-job.mjs"], {
        folder: project,
        node: getOldestNode(),
      }));

    it("runs a program in a thread and locks a run, on the oldest Node", () => {
      const program = `import { fileRunStore, loadProgram, previewOwn } from "quorate/sdk/node";
        const pkg = await loadProgram({ program: "a.js", files: { "a.js": "print(42)" } });
        const { output } = await previewOwn(pkg, new AbortController().signal);
        const store = fileRunStore({ directory: "runs" });
        console.log(new TextDecoder().decode(output).trim(), typeof (await store.lock("a")), await store.lock("a"));`;
      assert.equal(evaluate(program), "42 function undefined\n");
    });

    it("gives connect and its errors to require, on the oldest Node", () => {
      const program = `import { createRequire } from "node:module";
        const { connect, isQuorateError } = createRequire(process.cwd() + "/")("quorate/sdk");
        await connect({}).catch((error) => console.log(isQuorateError(error, "INVALID_OPTIONS")));`;
      assert.equal(evaluate(program), "true\n");
    });

    it("has every entry point with the recorded exports, on the oldest Node", () => {
      const wanted = entries.map(({ name, subpath, specifier }) => [
        specifier,
        [...recordedNames(name, subpath)].sort(),
      ]);
      const specifiers = entries.map(({ specifier }) => specifier);
      assert.deepEqual(importedNames(project, getOldestNode(), specifiers), Object.fromEntries(wanted));
    });

    it("keeps what its libraries share to itself", () => {
      const specifiers = ["quorate/sdk/internal", "quorate/core/internal", "quorate/packages/sdk/dist/internal.js"];
      for (const found of Object.values(importedNames(project, process.execPath, specifiers)))
        assert.match(String(found), /ERR_PACKAGE_PATH_NOT_EXPORTED/);
    });

    it("has types for every entry point, which accept clients of the project's own viem", () => {
      const lines = entries.map(({ specifier }, index) => `export * as m${index} from "${specifier}";\n`);
      writeFileSync(join(project, "consumer.ts"), CLIENTS + lines.join("") + CONNECT);
      const options = consumerOptions(file === "slim" ? "nodenext" : "bundler");
      assert.deepEqual(ourErrors(project, "typescript-native", options, "consumer.ts"), []);
    });

    it("bundles for the browser without Node modules or GPL code", async () => {
      const { metafile } = await build({
        stdin: {
          contents: ["sdk", "sdk/jobs", "sdk/result-element", "wire", "receipt-check"]
            .map((entry, index) => `export * as m${index} from "quorate/${entry}";`)
            .join("\n"),
          resolveDir: project,
        },
        absWorkingDir: project,
        bundle: true,
        write: false,
        format: "esm",
        platform: "browser",
        metafile: true,
        logLevel: "silent",
      });
      const used = Object.keys(metafile.inputs).flatMap(
        (path) => /quorate\/packages\/([\w-]+)\/dist/.exec(path)?.[1] ?? [],
      );
      assert.ok(used.includes("sandbox"));
      assert.deepEqual(
        Object.keys(metafile.inputs).filter((path) => path.includes("gpl-")),
        [],
      );
      for (const name of new Set(used))
        assert.equal(readManifest(join(installed, "packages", name)).license, "MIT", name);
      // @hpke/common imports Node's crypto only if globalThis.crypto is missing, and every browser has it.
      const outside = Object.values(metafile.outputs).flatMap(({ imports }) =>
        imports.filter(({ path }) => path !== "crypto"),
      );
      assert.deepEqual(outside, []);
    });

    it("bundles connect for Node", async () => {
      const stdin = { contents: 'export { connect } from "quorate/sdk/node";', resolveDir: project };
      const { errors } = await build({
        stdin,
        bundle: true,
        write: false,
        format: "esm",
        platform: "node",
        logLevel: "silent",
      });
      assert.deepEqual(errors, []);
    });

    it("has scripts that define the HTML elements on a page without a bundler", () => {
      const defined: string[] = [];
      const customElements = { get: () => undefined, define: (name: string) => defined.push(name) };
      for (const script of ["receipt-check/quorate-receipt.js", "sdk/quorate-result.js"]) {
        const page = { customElements, HTMLElement: class {}, TextEncoder, TextDecoder, URL, AbortSignal, crypto };
        runInNewContext(readFileSync(join(installed, "packages", script), "utf8"), page);
      }
      assert.deepEqual(defined, ["quorate-receipt", "quorate-result"]);
    });

    it("has the license of every library", () => {
      for (const name of libraries) {
        const text = readFileSync(join(installed, "packages", name, "LICENSE"), "utf8");
        assert.match(text, name === "proofs" ? /GNU GENERAL PUBLIC LICENSE/ : /MIT License/, name);
      }
    });

    it("has the Solidity interfaces where Foundry's remapping and Hardhat look for the guide's imports", async (t) => {
      const sources = listFiles(join(installed, "contracts")).map(
        (path) => [path, readFileSync(join(installed, "contracts", path), "utf8")] as const,
      );
      // solidity.test.ts compiles these.
      assert.deepEqual(new Map(sources), collectInterfaces());
      const imports =
        readFileSync(join(root, "docs/integrate/contracts.md"), "utf8").match(/^import .*\.sol";$/gm) ?? [];
      assert.ok(imports.length >= 5);
      writeFiles(project, [
        [
          "contracts/Consumer.sol",
          ["// SPDX-License-Identifier: MIT", "pragma solidity ^0.8.24;", ...new Set(imports)].join("\n"),
        ],
      ]);
      const hardhat = await createHardhatRuntimeEnvironment({ solidity: "0.8.37" }, {}, project);
      // Resolves every import without compiling, and prints the sources.
      t.mock.method(console, "log", () => {});
      const { flattened } = await hardhat.tasks.getTask("flatten").run();
      for (const name of ["interface IJobMarket", "contract MockJobMarket", "contract MockQueryMarket"])
        assert.ok(flattened.includes(name), name);
    });

    if (file === "slim") {
      it("says that a Python script needs the interpreters", () => {
        const program = `import { loadProgram } from "quorate/sdk/node";
          await loadProgram({ program: "a.py", files: { "a.py": "" } }).catch(({ code }) => console.log(code));`;
        assert.equal(evaluate(program), "RUNTIMES_NOT_INSTALLED\n");
      });

      it("has nothing but the SDK's libraries and their dependencies, and no GPL code", () => {
        const isGpl = (path: string): boolean =>
          /SPDX-License-Identifier: GPL|GNU GENERAL PUBLIC/.test(readFileSync(join(installed, path), "utf8"));
        assert.deepEqual(listFiles(installed).filter(isGpl), []);
        assert.deepEqual(readdirSync(join(installed, "packages")).sort(), [...libraries, "node_modules"].sort());
      });
      return;
    }

    it("loads every interpreter from the web app's files", () => {
      // Loading checks each file's hash.
      const names = readdirSync(join(root, "packages/runtimes/runtimes"));
      const program = `import { loadRuntime } from "quorate/runtimes";
        for (const name of ${JSON.stringify(names)}) console.log((await loadRuntime(name)).name);`;
      assert.deepEqual(evaluate(program).trim().split("\n"), names);
    });

    it("makes a proof with the command line's prover and keys", () => {
      const program = `import { createProver } from "quorate/proofs/node";
        import { proveSample } from "./node_modules/quorate/packages/proofs/dist/internal-node.js";
        const prover = await createProver();
        await proveSample(prover);
        await prover.close();
        console.log("proved");`;
      assert.equal(evaluate(program), "proved\n");
    });
  });
}
