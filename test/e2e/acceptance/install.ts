import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { freePorts } from "@quorate/testkit";
import { minVersion } from "semver";
import { readManifest, root } from "../../../scripts/lib/workspace.ts";
import { readMarketArguments } from "../support/examples.ts";
import { createUser, type User, type UserOptions } from "../support/user.ts";
import { openTerminal } from "./terminal.ts";

/** Installs the package on the oldest supported Node, and starts the local market as the first tutorial does. */
export async function installAndStartMarket(t: TestContext, options: UserOptions = {}): Promise<User> {
  const user = await createUser(options);
  t.after(() => user.stop());
  const terminal = openTerminal(user);
  assert.equal(await terminal.run("node --version"), `v${minVersion(readManifest(root).engines?.node ?? "")}\n`);

  const market = terminal.start([...readMarketArguments(), "--port", String(await freePorts(6))]);
  await market.waitFor(/the market stays up/);
  assert.equal(market.log().includes("Installing Node"), options.hasEmptyCache === true, market.log());
  return user;
}
