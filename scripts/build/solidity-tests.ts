// A plugin for hardhat.config.ts that compiles Solidity tests quickly, separately from the deployed contracts.
//
// Deployed contracts use the slow pipeline (via IR, optimized). The tests are several times as much code and their gas
// doesn't matter: with the legacy code generator and no optimizer, they compile in a seventh of the time. They call the
// markets through the ABI and deploy them from the artifact (`vm.getCode`), so they still run the exact bytecode that
// is deployed.
import { globSync } from "node:fs";
import { join, relative, sep } from "node:path";
import type { SolidityCompilerConfig } from "hardhat/types/config";
import type { HardhatPlugin } from "hardhat/types/plugins";
import type { CompilerInput, CompilerOutput } from "hardhat/types/solidity";

/**
 * Derives test settings from the production ones: same compiler and EVM version, legacy code generator, no optimizer.
 */
export function settingsForTests(deployed: SolidityCompilerConfig): SolidityCompilerConfig {
  return { ...deployed, settings: { ...deployed.settings, viaIR: false, optimizer: { enabled: false } } };
}

/**
 * Requests output for the tests only, whereas Hardhat requests every contract in every file. Imported contracts are
 * needed only as types, and whatever a test creates with `new` is part of its own bytecode.
 */
export function selectTests(input: CompilerInput, isTest: (name: string) => boolean): CompilerInput {
  const { "": trees = [], "*": code = [] } = input.settings.outputSelection["*"] ?? {};
  const selected = Object.keys(input.sources).map((name) => [name, { "": trees, "*": isTest(name) ? code : [] }]);
  return { ...input, settings: { ...input.settings, outputSelection: Object.fromEntries(selected) } };
}

/**
 * Lists unrequested contracts as if they were abstract. Hardhat's network looks up every contract in the syntax trees
 * and won't start if one is missing.
 */
export function fillCode(output: CompilerOutput): CompilerOutput {
  const none = { object: "", opcodes: "", sourceMap: "", linkReferences: {} };
  const evm = { bytecode: none, deployedBytecode: { ...none, immutableReferences: {} }, methodIdentifiers: {} };
  const contracts = { ...output.contracts };
  for (const [file, { ast }] of Object.entries(output.sources)) {
    // There is no syntax tree after a compile error.
    const { nodes = [] } = (ast ?? {}) as { readonly nodes?: readonly { nodeType: string; name: string }[] };
    const defined = nodes.filter(({ nodeType }) => nodeType === "ContractDefinition");
    if (defined.length === 0) continue;
    contracts[file] = {
      ...Object.fromEntries(defined.map(({ name }) => [name, { abi: [], evm }])),
      ...contracts[file],
    };
  }
  return { ...output, contracts };
}

const plugin: HardhatPlugin = {
  id: "quorate-solidity-tests",
  hookHandlers: {
    config: async () => ({
      default: async () => ({
        async resolveUserConfig(user, resolveVariable, next) {
          const config = await next(user, resolveVariable);
          const { root, sources, tests } = config.paths;
          const nameOf = (path: string): string => relative(root, path).split(sep).join("/");
          const deployed = sources.solidity.map(nameOf);
          const files = globSync("**/*.sol", { cwd: tests.solidity })
            .map((file) => nameOf(join(tests.solidity, file)))
            .filter((file) => !deployed.some((folder) => file.startsWith(`${folder}/`)));
          for (const profile of Object.values(config.solidity.profiles)) {
            const [compiler] = profile.compilers;
            if (compiler === undefined) continue;
            // One shared object: Hardhat groups files by configuration and compares by reference.
            const shared = settingsForTests(compiler);
            for (const file of files) profile.overrides[file] ??= shared;
          }
          return config;
        },
      }),
    }),
    solidity: async () => ({
      default: async () => ({
        // Hardhat leaves one core free; there are two compilations, and the machine may have two cores.
        build: (context, roots, options, next) =>
          next(context, roots, { ...options, concurrency: Math.max(2, options?.concurrency ?? 0) }),
        async preprocessSolcInputBeforeBuilding(context, input, next) {
          const overrides = context.config.solidity.profiles.default?.overrides;
          // The compiler's prefix for this project's files.
          const isTest = (name: string): boolean => overrides?.[name.replace(/^project\//, "")] !== undefined;
          return next(context, Object.keys(input.sources).some(isTest) ? selectTests(input, isTest) : input);
        },
        async invokeSolc(context, compiler, input, config, next) {
          const output = await next(context, compiler, input, config);
          return input.settings.outputSelection["*"] === undefined ? fillCode(output) : output;
        },
      }),
    }),
  },
};

export default plugin;
