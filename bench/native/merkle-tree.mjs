// Prints the root of a list of rewards with OpenZeppelin's library, which is installed in the working directory.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const { StandardMerkleTree } = createRequire(`${process.cwd()}/`)("@openzeppelin/merkle-tree");

const [, ...lines] = readFileSync(process.argv[2], "utf8").trim().split("\n");
const rewards = lines.map((line) => line.split(","));
console.log(StandardMerkleTree.of(rewards, ["address", "uint256"]).root);
