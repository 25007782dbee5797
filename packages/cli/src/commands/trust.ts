import { FatalError } from "@quorate/core";
import type { Command } from "commander";
import { action, lazyAction } from "../framework/action.ts";
import { parseAddress } from "../input/units.ts";
import { readTrust, trustFile, withoutProvider, writeTrust } from "../state/trust-file.ts";

/** `quorate trust`: which providers may see packages and vote on results. */
export function trustCommand(command: Command): void {
  command
    .command("show")
    .description("show which providers you trust")
    .action(
      action(async ({ home, output }) => {
        const policy = readTrust(home);
        const accepted = {
          "allow-list": "only the providers named below",
          history: "those named below, and others whose history passes",
          anyone: "everybody who is not denied",
        };
        output.result(policy, [
          `Policy    ${trustFile(home)}`,
          `Accept    ${accepted[policy.accept]}`,
          ...policy.allow.map(
            ({ provider, organization, agents, note }) =>
              `allow     ${provider}${suffix(organization, note, agents && `agents ${agents.join(", ")}`)}`,
          ),
          ...policy.deny.map(({ provider, reason }) => `deny      ${provider}${suffix(reason)}`),
          `Places    ${policy.onePlacePerOrganization ? "one per organization" : "several per organization"}`,
        ]);
      }),
    );

  command
    .command("accept <whom>")
    .description("trust only your list (allow-list), also a good track record (history), or anyone")
    .action(
      action(async ({ home, output }, whom: string) => {
        if (whom !== "allow-list" && whom !== "history" && whom !== "anyone") {
          throw new FatalError("USAGE_TRUST", `"${whom}" isn't valid. Use allow-list, history or anyone.`);
        }
        writeTrust(home, { ...readTrust(home), accept: whom });
        output.result({ accept: whom }, [`Accepts ${whom}.`]);
      }),
    );

  command
    .command("founders")
    .description("trust the network's founding providers with your data")
    .action(lazyAction(async () => (await import("../directory/founders.ts")).trustFounders));

  command
    .command("allow <provider>")
    .description("trust a provider with your data")
    .option("--organization <name>", "who runs it. Each organization gets at most one seat per job")
    .option("--agent <address...>", "only these keys may sign for it (default: those it authorized on the chain)")
    .option("--note <text>", "a note to yourself")
    .action(
      action(async ({ home, output }, provider: string, { agent, ...options }: AllowOptions) => {
        const address = parseAddress(provider, "The provider");
        const policy = withoutProvider(readTrust(home), address);
        checkText(options.organization, "--organization");
        checkText(options.note, "--note");
        const agents = agent?.map((text) => parseAddress(text, "--agent"));
        const entry = { provider: address, ...options, ...(agents === undefined ? {} : { agents }) };
        writeTrust(home, { ...policy, allow: [...policy.allow, entry] });
        output.result(entry, [`Allowed ${address}${suffix(options.organization, options.note)}.`]);
      }),
    );

  command
    .command("deny <provider>")
    .description("never use a provider")
    .option("--reason <text>", "why, shown with its offers")
    .action(
      action(async ({ home, output }, provider: string, options: { reason?: string }) => {
        const address = parseAddress(provider, "The provider");
        const policy = withoutProvider(readTrust(home), address);
        checkText(options.reason, "--reason");
        const entry = { provider: address, ...options };
        writeTrust(home, { ...policy, deny: [...policy.deny, entry] });
        output.result(entry, [`Denied ${address}${suffix(options.reason)}.`]);
      }),
    );

  command
    .command("forget <provider>")
    .description("remove a provider from both lists")
    .action(
      action(async ({ home, output }, provider: string) => {
        const address = parseAddress(provider, "The provider");
        writeTrust(home, withoutProvider(readTrust(home), address));
        output.result({ provider: address }, [`${address} is on neither list.`]);
      }),
    );
}

type AllowOptions = { readonly organization?: string; readonly agent?: readonly string[]; readonly note?: string };

/** Fails early on text that the trust file's schema would reject. */
function checkText(text: string | undefined, what: string): void {
  if (text !== undefined && (text.length === 0 || text.length > 120)) {
    throw new FatalError("USAGE_TEXT", `${what} has ${text.length} characters. Write 1 to 120.`);
  }
}

function suffix(...parts: (string | undefined)[]): string {
  const given = parts.filter((part) => part !== undefined);
  return given.length === 0 ? "" : ` (${given.join(", ")})`;
}
