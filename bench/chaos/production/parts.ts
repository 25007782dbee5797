// Everything around a market: the chain and its token, TLS, a login and a database.
import assert from "node:assert/strict";
import { testTokenAbi } from "@quorate/abi";
import { testTokenArtifact } from "@quorate/abi/artifacts";
import { type ChainProfile, chainOf } from "@quorate/chain/internal";
import { Mutex } from "@quorate/core/internal";
import { startPostgres } from "@quorate/testkit";
import { type Address, parseEther, parseUnits } from "viem";
import { type CertifiedIssuer, startCertifiedIssuer } from "../../../packages/domain/src/testing/certified-issuer.ts";
import { createAuthorityFile } from "../../../test/e2e/launch/play.ts";
import { deploy } from "../../../test/e2e/support/holders.ts";
import type { User } from "../../../test/e2e/support/user.ts";
import { startPooler } from "../../../test/integration/cluster/pooler.ts";
import { planSite, type Site, startCaddy } from "./caddy.ts";
import { type Geth, startGeth } from "./geth.ts";

/** A chain with real money, so that nothing is relaxed as on a testnet. */
export const PRESET: ChainProfile = chainOf("optimism") ?? assert.fail();

const DECIMALS = 6;

export type Parts = {
  readonly user: User;
  readonly geth: Geth;
  /** Two URLs of that node. */
  readonly rpc: readonly string[];
  readonly token: { readonly address: Address; readonly decimals: number };
  /** The file of certificates that the parties trust. */
  readonly authority: string;
  readonly sites: Readonly<Record<"borealis" | "harbor" | "lender", Site>>;
  readonly login: CertifiedIssuer;
  readonly databaseUrl: string;
  /** Sends whole coins and tokens, as an exchange would. */
  fund(account: Address, coins: string, tokens?: string): Promise<void>;
};

export async function startParts(stack: AsyncDisposableStack, user: User): Promise<Parts> {
  const geth = await startGeth(user, PRESET);
  const artifact = { abi: testTokenAbi, bytecode: testTokenArtifact.bytecode };
  const token = await deploy(geth, artifact, ["Dollar", "USD", DECIMALS]);

  const ports = [Number(new URL(geth.url).port)];
  const endpoints = [await planSite("localhost"), await planSite("127.0.0.1")].map(({ url }) => ({ url, ports }));
  const sites = {
    borealis: await planSite("localhost"),
    harbor: await planSite("localhost"),
    lender: await planSite("127.0.0.1", 2),
    login: await planSite("127.0.0.1"),
  };
  const authority = createAuthorityFile(user);
  await startCaddy(user, [...endpoints, ...Object.values(sites)], authority);

  const proxy = { url: sites.login.url, port: sites.login.ports[0] as number };
  const getCallback = (): string => `${sites.harbor.url}/consent/callback`;
  const login = stack.use(await startCertifiedIssuer({ proxy, getCallback }));

  const postgres = stack.use(await startPostgres());
  const pooler = stack.use(await startPooler(postgres.url, "pool_mode = transaction"));

  const nonces = new Mutex();
  const fund: Parts["fund"] = (to, coins, tokens = "0") =>
    nonces.run(async () => {
      await token.call("mint", [to, parseUnits(tokens, DECIMALS)]);
      const hash = await geth.wallet.sendTransaction({ to, value: parseEther(coins) });
      await geth.public.waitForTransactionReceipt({ hash });
    });

  return {
    user,
    geth,
    rpc: endpoints.map(({ url }) => url),
    token: { address: token.address, decimals: DECIMALS },
    authority,
    sites,
    login,
    databaseUrl: `${pooler.url}?pgbouncer=true`,
    fund,
  };
}
