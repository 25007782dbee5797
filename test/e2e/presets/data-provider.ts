// Adds a query market to the chain, and a data provider with one record.

import assert from "node:assert/strict";
import { poseidon2Artifact, queryMarketArtifact, sealedAnswerVerifierArtifact } from "@quorate/abi/artifacts";
import { keccak256 } from "viem";
import { buildCreationCode } from "../../../packages/cli/src/ceremony/verifier-code.ts";
import { chooseKeys } from "../../../packages/cli/src/network/ceremony.ts";
import { deploy } from "../support/holders.ts";
import type { Chain } from "./chain.ts";
import { type Member, runJson } from "./member.ts";

export const DEFINITION: object = {
  version: 1,
  name: "payroll",
  history: false,
  attributes: [{ name: "income", unit: "EUR", scale: 0, signed: false, description: "Monthly income" }],
  scorecards: [],
};

/** Imports the operator's `payroll.csv`, as a script does. */
export async function importPayroll(operator: Member): Promise<void> {
  const mapping = await runJson(operator, "data-provider mapping payroll.csv --attribute income");
  operator.write("mapping.json", JSON.stringify(mapping));
  await operator.run(`data-provider import payroll.csv --mapping mapping.json --as-of ${getToday()} --yes`);
}

const getToday = (): string => new Date().toISOString().slice(0, 10);

/** Starts a data provider that knows the employee `E-1`, and returns its URL. It answers only these people. */
export async function startDataProvider(chain: Chain, operator: Member, people: readonly Member[]): Promise<string> {
  const client = await chain.addAccount();
  const poseidon = await deploy(client, poseidon2Artifact, []);
  const market = await deploy(client, queryMarketArtifact, [300, 604_800, poseidon.address]);

  // The test verifier refuses a mainnet's ID, so there its code is deployed without that guard.
  const { abi, deployedBytecode } = sealedAnswerVerifierArtifact;
  const testKeys = await chooseKeys(chain.id, undefined);
  const bytecode = testKeys?.verifiers[0]?.bytecode ?? buildCreationCode(deployedBytecode);
  const verifier = await deploy(client, { abi, bytecode }, []);

  const network = {
    ...JSON.parse(operator.read("test.network.json")),
    queryMarket: market.address,
    verifiers: { "sealed-answer": [keccak256(deployedBytecode)] },
    verifierAddresses: { "sealed-answer": verifier.address },
  };
  operator.write("queries.network.json", JSON.stringify(network));
  const joining = [operator, ...people].map((member) => member.run("network add test --file queries.network.json"));
  for (const { log } of await Promise.all(joining)) assert.match(log, /Test keys: answers can be forged/);

  operator.write("payroll.json", JSON.stringify(DEFINITION));
  const { settings } = await runJson(operator, "data-provider setup payroll.json --name Harbor --port 0 --yes");
  const askers = { mode: "listed", allow: people.map(({ address }) => address) };
  operator.write(settings, JSON.stringify({ ...JSON.parse(operator.read(settings)), askers }));

  operator.write("payroll.csv", "employee,income\nE-1,950\n");
  await importPayroll(operator);

  const [ready] = await operator.start("data-provider start --json").waitFor(/^.*"ready":true.*\n/m);
  return JSON.parse(ready).url;
}
