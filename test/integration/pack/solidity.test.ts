// The interfaces as integrators get them: packed, installed into an empty project, imported by contracts that the
// compiler takes from there.
import assert from "node:assert/strict";
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { jobMarketAbi, jobOrdersAbi, queryMarketAbi } from "@quorate/abi";
import { root } from "../../../scripts/lib/workspace.ts";
import { loadCompiler } from "../../../scripts/verify/solidity.ts";
import { madeOnce } from "../../made-once.ts";
import { install } from "./install.ts";
import { packOnce } from "./packed.ts";

type AbiItem = { readonly type: string; readonly name?: string; readonly inputs?: readonly AbiParameter[] };
type AbiParameter = { readonly type: string; readonly components?: readonly AbiParameter[] };
type Output = {
  readonly errors?: readonly { readonly severity: string; readonly formattedMessage: string }[];
  readonly contracts?: Readonly<
    Record<
      string,
      Readonly<
        Record<string, { readonly abi: readonly AbiItem[]; readonly evm: { readonly bytecode: { object: string } } }>
      >
    >
  >;
};

const OURS = "@quorate/contracts/";
let project = "";

/** Compiles a contract of the project; what it imports comes from the package, OpenZeppelin's from the workspace. */
async function compile(
  source: string,
  evmVersion = "osaka",
  viaIR = true,
): Promise<{ output: Output; errors: readonly string[] }> {
  const input = {
    language: "Solidity",
    sources: { "Consumer.sol": { content: source } },
    settings: { evmVersion, viaIR, outputSelection: { "*": { "*": ["abi", "evm.bytecode.object"] } } },
  };
  const folder = join(project, "node_modules", OURS);
  const ours = globSync("**/*.sol", { cwd: folder })
    .sort()
    .flatMap((file) => [file, readFileSync(join(folder, file))]);
  const printed = await madeOnce([JSON.stringify(input), ...ours], () =>
    loadCompiler().compile(JSON.stringify(input), {
      import: (path: string) => {
        const file = join(path.startsWith(OURS) ? project : root, "node_modules", path);
        return existsSync(file) ? { contents: readFileSync(file, "utf8") } : { error: `there is no ${path}` };
      },
    }),
  );
  const output = JSON.parse(printed) as Output;
  const errors = (output.errors ?? [])
    .filter(({ severity }) => severity === "error")
    .map(({ formattedMessage }) => formattedMessage);
  return { output, errors };
}

/** A function, event or error with the types of its parameters. */
function formatSignature({ type, name, inputs = [] }: AbiItem): string {
  const typeOf = ({ type: word, components }: AbiParameter): string =>
    components === undefined ? word : word.replace("tuple", `(${components.map(typeOf).join(",")})`);
  return `${type} ${name}(${inputs.map(typeOf).join(",")})`;
}

const CONSUMER = `pragma solidity ^0.8.24;
import {IJobCallback} from "@quorate/contracts/interfaces/IJobCallback.sol";
import {IJobMarket} from "@quorate/contracts/interfaces/IJobMarket.sol";
import {JobStatus, OUTCOME_OK} from "@quorate/contracts/types/Job.sol";

contract Consumer is IJobCallback {
    IJobMarket private immutable market;
    mapping(bytes32 => bytes27) public resultOf;
    constructor(IJobMarket market_) { market = market_; }
    function onJobSettled(bytes32 jobId, JobStatus status, uint8 outcome, bytes27 resultHash) external {
        require(msg.sender == address(market));
        if (status == JobStatus.Accepted && outcome == OUTCOME_OK) resultOf[jobId] = resultHash;
    }
    function holds(bytes32 jobId, bytes32 key, bytes calldata result) external view returns (bool) {
        return market.verifyResult(jobId, key, result);
    }
}
`;

describe("interfaces from npm", () => {
  before(async () => {
    // Outside of the repository, so that nothing resolves to the workspace by accident.
    project = mkdtempSync(join(tmpdir(), "quorate-solidity-"));
    writeFileSync(join(project, "package.json"), "{}");
    install(project, (await packOnce())["@quorate/contracts"] ?? "");
  });

  after(() => rmSync(project, { recursive: true, force: true }));

  it("include every interface, their types and a mock market, but no deployed contract", () => {
    const folder = join(project, "node_modules", OURS);
    const interfaces = globSync("*.sol", { cwd: join(root, "contracts", "interfaces") }).sort();
    assert.deepEqual(readdirSync(join(folder, "interfaces")).sort(), interfaces);
    assert.deepEqual(readdirSync(folder).sort(), [
      "LICENSE",
      "OrderConsumer.sol",
      "README.md",
      "examples",
      "interfaces",
      "package.json",
      "testing",
      "types",
    ]);
    for (const file of readdirSync(join(folder, "types")))
      assert.ok(existsSync(join(root, "contracts", "types", file)), file);
  });

  it("match the markets' sources except for the pragma", () => {
    for (const path of ["interfaces/IJobMarket.sol", "interfaces/IQueryMarket.sol", "types/Job.sol"]) {
      const text = readFileSync(join(project, "node_modules", OURS, path), "utf8");
      assert.match(text, /^pragma solidity \^0\.8\.24;$/m);
      const source = readFileSync(join(root, "contracts", path), "utf8");
      assert.equal(text.replace("^0.8.24", "0.8.37"), source);
    }
  });

  for (const evmVersion of ["osaka", "paris"]) {
    it(`a contract that acts on jobs compiles against them for ${evmVersion}`, async () => {
      const { output, errors } = await compile(CONSUMER, evmVersion);
      assert.deepEqual(errors, []);
      assert.match(output.contracts?.["Consumer.sol"]?.Consumer?.evm.bytecode.object ?? "", /^[0-9a-f]{100,}$/);
    });
  }

  it("a contract that orders jobs, and its mock, compile without IR and optimizer for an old EVM", async () => {
    const consumer = readFileSync(join(root, "test/contracts/support/TestConsumer.sol"), "utf8");
    const source = `${consumer.replaceAll('"../../../contracts/', `"${OURS}`)}import "${OURS}testing/MockJobOrders.sol";`;
    const { output, errors } = await compile(source, "paris", false);
    assert.deepEqual(errors, []);
    const mock = output.contracts?.[`${OURS}testing/MockJobOrders.sol`]?.MockJobOrders;
    for (const contract of [output.contracts?.["Consumer.sol"]?.TestConsumer, mock]) {
      const bytes = (contract?.evm.bytecode.object.length ?? 0) / 2;
      assert.ok(bytes > 1_000 && bytes < 24_576, `${bytes} bytes`);
    }
  });

  it("the worked example compiles against them", async () => {
    const source = readFileSync(join(root, "contracts/examples/ResultPayout.sol"), "utf8");
    const { output, errors } = await compile(source.replaceAll('"../', `"${OURS}`));
    assert.deepEqual(errors, []);
    assert.match(output.contracts?.["Consumer.sol"]?.ResultPayout?.evm.bytecode.object ?? "", /^[0-9a-f]{100,}$/);
  });

  for (const [name, market, views] of [
    ["MockJobMarket", jobMarketAbi, ["jobIdOf", "resultOf", "statusOf", "verifyResult"]],
    ["MockJobOrders", jobOrdersAbi, ["balanceOf", "deposit", "maxWindow", "minWindow", "placeOrder", "withdraw"]],
    ["MockQueryMarket", queryMarketAbi, ["answerTo", "revokeRoot", "rootOf"]],
  ] as const) {
    it(`${name} has the functions of the real market that contracts act on`, async () => {
      const { output, errors } = await compile(
        `pragma solidity ^0.8.24; import {${name}} from "@quorate/contracts/testing/${name}.sol"; contract A is ${name} {}`,
      );
      assert.deepEqual(errors, []);
      const abi = output.contracts?.["Consumer.sol"]?.A?.abi ?? [];
      const real = new Set(market.map(formatSignature));
      const shared = abi.map(formatSignature).filter((signature) => real.has(signature));
      assert.deepEqual(
        shared.flatMap((signature) => /^function (\w+)/.exec(signature)?.[1] ?? []),
        views,
      );
    });
  }

  it("a callback with another signature is refused by the compiler", async () => {
    const { errors } = await compile(CONSUMER.replace("bytes27 resultHash) external", "bytes32 resultHash) external"));
    assert.ok(
      errors.some((message) => message.includes("should be marked as abstract")),
      errors.join("\n"),
    );
  });

  it("agree with the ABIs in @quorate/abi", async () => {
    const all =
      'import "@quorate/contracts/interfaces/IJobMarket.sol"; import "@quorate/contracts/interfaces/IQueryMarket.sol";';
    const { output, errors } = await compile(`pragma solidity ^0.8.24;\n${all}\n`);
    assert.deepEqual(errors, []);
    const abis: Readonly<Record<string, readonly AbiItem[]>> = {
      IJobMarket: jobMarketAbi,
      IQueryMarket: queryMarketAbi,
    };
    for (const [name, deployed] of Object.entries(abis)) {
      const items = output.contracts?.[`${OURS}interfaces/${name}.sol`]?.[name]?.abi ?? [];
      assert.ok(items.length > 20, `${name} has ${items.length} items`);
      const known = new Set(deployed.map(formatSignature));
      assert.deepEqual(
        items.map(formatSignature).filter((signature) => !known.has(signature)),
        [],
      );
    }
  });
});
