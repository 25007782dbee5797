// A local chain that imitates a real one, for rehearsing a deployment at no cost. See docs/operate/deploy.md.
import { once } from "node:events";
import { chainOf, chains, tokensOf } from "@quorate/chain/internal";
import { startLimitedNode } from "@quorate/testkit";
import { createPublicClient, http, isAddress } from "viem";
import { readOptions } from "../../../scripts/lib/check.ts";
import { startAnvil } from "../../../test/integration/chain/anvil.ts";
import { withChainRules } from "../../../test/integration/chain/chain-rules.ts";
import { fund, placeTokens } from "../../../test/integration/chain/held-tokens.ts";
import { plans } from "./plans.ts";

const SELF = "node bench/chaos/nodes/rehearse.ts";
const USAGE = `usage: ${SELF} <chain>             starts a chain with its id, block time, fee rules and tokens
       ${SELF} <url> <address...>  gives accounts on it gas money and tokens

chains: ${chains.map(({ name }) => name).join(", ")}`;

const [first = "", ...accounts] = readOptions(USAGE, {}).positionals;
const profile = chainOf(first);
if (profile !== undefined) {
  const { chainId, blockMs, title } = profile;
  const anvil = await startAnvil("--chain-id", String(chainId));
  const mining = setInterval(() => void anvil.mine().catch(() => {}), blockMs);
  const ended = Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
  try {
    await placeTokens(anvil.url, tokensOf(chainId));
    console.log(
      `A local chain passes for ${title} until Ctrl-C. Use new keys: what they sign here is valid there too.`,
    );
    for (const { name, rules } of [{ name: undefined, rules: {} }, ...plans]) {
      const { url } = await startLimitedNode(rules, withChainRules(anvil.url, profile));
      console.log(`  --rpc ${url}  ${name === undefined ? "without limits" : `limited like ${name}'s free plan`}`);
    }
    console.log(`Gas money and tokens: ${SELF} ${anvil.url} ADDRESS`);
    await ended;
  } finally {
    clearInterval(mining);
    await anvil.stop();
  }
  process.exit(0);
} else if (URL.canParse(first) && accounts.length > 0 && accounts.every((account) => isAddress(account))) {
  const tokens = tokensOf(await createPublicClient({ transport: http(first) }).getChainId());
  for (const account of accounts) await fund(first, tokens, account);
  console.log(`Sent ${["gas money", ...tokens.map(({ symbol }) => `10,000 ${symbol}`)].join(", ")}.`);
} else {
  console.error(USAGE);
  process.exitCode = 64;
}
