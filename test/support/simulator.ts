// Starts the chains that tests run on.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

/** The quick tier must use `hardhat`, because anvil needs Homebrew's libusb on Intel Macs. */
export type Simulator = "anvil" | "hardhat";

type Server = { readonly url: string; stop(): Promise<void> };

/** The mnemonic of both simulators' funded accounts. */
export const MNEMONIC = "test test test test test test test test test test test junk";

const ACCOUNTS = 12;

const machine = process.arch === "x64" ? "amd64" : process.arch;

/** The binary itself, because killing npm's wrapper would leave anvil running. */
export const ANVIL: string = fileURLToPath(
  new URL(`../../node_modules/@foundry-rs/anvil-${process.platform}-${machine}/bin/anvil`, import.meta.url),
);

/** Starts an empty chain that mines each transaction at once. */
export function startSimulator(simulator: Simulator): Promise<Server> {
  return simulator === "anvil" ? spawnAnvil("--accounts", String(ACCOUNTS)) : startHardhat();
}

/** Starts anvil on a free loopback port. */
export async function spawnAnvil(...args: string[]): Promise<Server> {
  const child = spawn(ANVIL, ["--port", "0", "--host", "127.0.0.1", ...args], { stdio: ["ignore", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout });
  const url = await new Promise<string>((resolve, reject) => {
    lines.on("line", (line) => {
      const address = /Listening on (\S+)/.exec(line)?.[1];
      if (address !== undefined) resolve(`http://${address}`);
    });
    child.once("exit", (code) => reject(new Error(`anvil ended with ${code} before it listened`)));
    child.once("error", reject);
  });

  return {
    url,
    async stop() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      lines.close();
      child.stdout.destroy();
      child.kill("SIGKILL");
      await once(child, "exit");
    },
  };
}

async function startHardhat(): Promise<Server> {
  const { createHardhatRuntimeEnvironment } = await import("hardhat/hre");
  const network = {
    type: "edr-simulated",
    accounts: { mnemonic: MNEMONIC, count: ACCOUNTS },
    allowBlocksWithSameTimestamp: true,
    throwOnTransactionFailures: false,
  } as const;
  // With no artifacts in that folder, Hardhat doesn't load the project's large build info for stack traces.
  const paths = { artifacts: `${import.meta.dirname}/artifacts` };
  const hre = await createHardhatRuntimeEnvironment({ networks: { network }, paths }, {}, import.meta.dirname);
  const server = await hre.network.createServer("network", "127.0.0.1", 0);
  const { port } = await server.listen();
  return { url: `http://127.0.0.1:${port}`, stop: () => server.close() };
}
