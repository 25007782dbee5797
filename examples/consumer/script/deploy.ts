// Deploys with Hardhat.
import { artifacts } from "hardhat";
import type { Hex } from "viem";
import { readDeployment, writeDeployment } from "./deployment.ts";
import { waitForSuccess, wallet } from "./market.ts";

const deployment = readDeployment();
const { jobOrders, token, providers, maxPrice, programId, funder } = deployment;
const args = [jobOrders, token, providers, BigInt(maxPrice), programId, funder] as const;

const { abi, bytecode } = await artifacts.readArtifact("Primes");
const hash = await wallet.deployContract({ abi, bytecode: bytecode as Hex, args, chain: null });
const { contractAddress: address = null } = await waitForSuccess(hash);

writeDeployment({ ...deployment, address });
console.log(`Deployed Primes at ${address}`);
