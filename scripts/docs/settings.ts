// docs/reference/settings.md: every member of the settings files, from the schemas that parse them.
import { agentConfigSchema, policySchema } from "@quorate/agent/internal";
import { domainConfigSchema } from "@quorate/domain/internal";
import { relayConfigSchema } from "@quorate/relay/internal";
import { getSharedSettings, networkSchema } from "../../packages/sdk/src/chain/clients/network.ts";
import { networkSchema as webNetworkSchema } from "../../packages/web/src/config.ts";
import { banner, code, joinBlocks, type Row, slugify, table } from "./markdown.ts";
import { formatType, type JsonSchema, listMembers, type Member, toJsonSchema } from "./schema.ts";

function formatDefault({ schema, isRequired }: Member): string {
  if (isRequired) return "required";
  // The members of an object list their own defaults.
  return schema.default === undefined || schema.properties ? "" : code(JSON.stringify(schema.default));
}

const toRow = (member: Member): Row => [
  code(member.path),
  formatType(member.schema),
  formatDefault(member),
  member.schema.description ?? "",
];

/** The table of a file's settings. Throws if one of them has no doc comment. */
export function renderMembers(members: readonly Member[]): string {
  const undescribed = members.filter(({ schema }) => schema.description === undefined).map(({ path }) => path);
  if (undescribed.length > 0) throw new Error(`These settings need a doc comment: ${undescribed.join(", ")}`);
  return table(["Setting", "Type", "Default", "Description"], members.map(toRow));
}

const getTopLevel = ({ path }: Member): string => path.replace(/[.[].*/, "");

/** Renders one section after another. A setting that an earlier section has, with the same members, is only named. */
export function createSectionRenderer(): (title: string, members: readonly Member[]) => string {
  const printedUnder = new Map<string, string>();

  return (title, members) => {
    const settings = Array.from(Map.groupBy(members, getTopLevel), ([name, all]) => {
      const key = all.map(toRow).join();
      const section = printedUnder.get(key) ?? title;
      printedUnder.set(key, section);
      return { name, all, section };
    });

    const bySection = Map.groupBy(settings, ({ section }) => section);
    const own = (bySection.get(title) ?? []).flatMap(({ all }) => all);
    bySection.delete(title);
    const shared = Array.from(
      bySection,
      ([other, same]) => `As under [${other}](#${slugify(other)}): ${same.map(({ name }) => code(name)).join(", ")}.`,
    );
    return joinBlocks(renderMembers(own), ...shared);
  };
}

/** Signed profiles and verification keys are written by tools, so their members are left out. */
const listSettings = (schema: JsonSchema): readonly Member[] =>
  listMembers(schema).filter(({ path }) => !/^(profile|verificationKeys)\./.test(path));

/** The reference of the settings files. */
export function renderSettings(): string {
  const network = listSettings(toJsonSchema(networkSchema, ["sdk", "Network"]));
  const shared = Object.keys(getSharedSettings(Object.fromEntries(network.map(({ path }) => [path, true]))));
  const isShared = (member: Member): boolean => shared.includes(getTopLevel(member));
  const renderSection = createSectionRenderer();
  return joinBlocks(
    `${banner("the settings' schemas and the doc comments of their types")}\n# Settings reference`,
    `All settings files are JSON. An unknown member is an error, except in a network file. Token amounts are decimal
strings in base units. In a setting's name, \`[]\` stands for each item of an array and \`*\` for each key of a map. A
required member of an optional object is required only if that object is there. Paths are relative to the CLI's state
folder, \`~/.quorate\` by default.`,
    "## Provider agent",
    `The configuration that \`runAgent\` of \`@quorate/agent\` takes. The CLI builds it from your network,
\`provider/provider.json\` and the options of \`quorate provider start\`. See
[the provider's guide](../operate/provider.md).`,
    renderSection("Provider agent", listSettings(toJsonSchema(agentConfigSchema, ["agent", "AgentConfig"]))),
    "## Provider policy",
    `\`provider/policy.json\` says which jobs a provider takes, and at what price. See
[the policy's guide](../operate/agent-policy.md).`,
    renderSection("Provider policy", listSettings(toJsonSchema(policySchema, ["agent", "Policy"]))),
    "## Relay",
    `Pass these in a file to \`quorate relay start --config\`, or to \`startRelay\` of \`@quorate/relay\`. See
[the relay's guide](../operate/servers.md#run-a-relay).`,
    renderSection("Relay", listSettings(toJsonSchema(relayConfigSchema, ["relay", "RelayConfig"]))),
    "## Data provider",
    `The configuration that \`runDomain\` of \`@quorate/domain\` takes. The CLI builds it from your network and
\`domain/domain.json\`, where you can add these settings. See
[the data provider's guide](../operate/data-provider.md).`,
    renderSection("Data provider", listSettings(toJsonSchema(domainConfigSchema, ["domain", "DomainConfig"]))),
    "## Network file",
    `What others need to join a market. \`quorate network export\` prints it. Besides the members below it has
\`"version": 1\`, and may list public RPC endpoints in \`rpc\`. See [deployment](../operate/deploy.md).`,
    renderSection("Network file", network.filter(isShared)),
    "### Your own network settings",
    "Each network in the CLI's `config.json` has these members too. Apart from `rpc`, a network file can't set them.",
    renderSection(
      "Your own network settings",
      network.filter((member) => !isShared(member)),
    ),
    "## Web app",
    `The \`config.json\` that is served next to the web app is \`{ "version": 1, "networks": [...] }\`. A new visitor
sees the first network. \`quorate network export --web\` prints the file. It may also have
[\`walletConnect\` and \`frameAncestors\`](../operate/web-app.md#wallets). Each network has these members:`,
    renderSection("Web app", listSettings(toJsonSchema(webNetworkSchema, ["web", "NetworkConfig"]))),
  );
}
