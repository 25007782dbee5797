// A ceremony's verifier is the development verifier without its chain guard.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { verifierOf } from "../../../circuits/ceremony.ts";
import { compileCircuit, endWorkers, makeDevelopmentKeys } from "../../../scripts/circuits/compile.ts";
import { mainOf, readConfig } from "../../../scripts/circuits/config.ts";
import { root } from "../../../scripts/lib/workspace.ts";

const { instances, setup } = readConfig();
after(endWorkers);

for (const instance of instances) {
  const { name, verifier } = instance;
  test(`a proving key of ${name} gives the contract of contracts/generated, open to every chain`, async () => {
    const { zkey } = await makeDevelopmentKeys(await compileCircuit(mainOf(instance)), setup);
    const solidity = await verifierOf(instance, zkey);
    const development = readFileSync(join(root, `contracts/generated/${verifier}.sol`), "utf8");
    const guard = / {4}\/\/\/ @notice The keys are for development[\s\S]*?\n {4}}\n\n/;
    assert.match(development, guard);
    const expected = development
      .replace(guard, "")
      .replace("scripts/circuits.ts", "circuits/ceremony.ts")
      .replace(" under keys for development: anybody can forge them.", ".");
    assert.equal(solidity, expected);
    assert.equal(solidity.includes("chainid != "), false);
  });
}
