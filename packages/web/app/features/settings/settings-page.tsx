import { rpcTransport } from "@quorate/chain";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { createPublicClient } from "viem";
import { type NetworkConfig, parseNetwork } from "../../../src/config.ts";
import { networkKey, useSession } from "../../connection/index.ts";
import { logsAbove } from "../../data/follower-store.ts";
import { count, formatBytes } from "../../lib/format.ts";
import { readShared } from "../../lib/share.ts";
import { useTask } from "../../lib/use-task.ts";
import { useHub, useMarket } from "../../market/index.ts";
import { type ThemeChoice, useTheme } from "../../shell/theme.ts";
import {
  Badge,
  Button,
  Card,
  Choices,
  Disclosure,
  ErrorNote,
  Facts,
  Hash,
  Note,
  Page,
  Select,
  TextField,
  Wait,
} from "../../ui/index.ts";
import { findFieldProblems, type NetworkDraft, parseNetworkDraft, toNetworkDraft } from "./network-draft.ts";

/** Networks, appearance, and what this browser keeps. */
export default function SettingsPage(): ReactNode {
  return (
    <Page width="narrow" title="Settings" lead="They stay in this browser.">
      <Theme />
      <Networks />
      <Endpoints />
      <Storage />
    </Page>
  );
}

function Networks(): ReactNode {
  const { networks, networkKey: selected } = useSession();
  const [edited, setEdited] = useState<{ readonly draft: NetworkDraft; readonly base: NetworkConfig | undefined }>();
  const { error, run } = useTask();
  return (
    <Card isPlain title="Network">
      <div className="stack">
        <Choices
          label="Market to show"
          value={selected}
          onChange={(key) => run(() => networks.select(key))}
          options={networks.all.map((network) => ({
            id: networkKey(network),
            title: network.name,
            note: networks.own.includes(networkKey(network))
              ? `Chain ID ${network.chainId}, changed in this browser`
              : `Chain ID ${network.chainId}`,
          }))}
        />
        <div className="row">
          <Button
            isSmall
            onPress={() => setEdited({ draft: toNetworkDraft(networks.selected), base: networks.selected })}
          >
            Edit {networks.selected.name}
          </Button>
          <Button isSmall onPress={() => setEdited({ draft: toNetworkDraft(undefined), base: undefined })}>
            Add a network
          </Button>
          {networks.own.includes(selected) ? (
            <Button kind="danger" isSmall onPress={() => run(() => networks.remove(selected))}>
              Remove my changes to {networks.selected.name}
            </Button>
          ) : undefined}
        </div>
        {error ? <ErrorNote error={error} /> : undefined}
        {edited === undefined ? undefined : (
          <NetworkEditor
            key={edited.base === undefined ? "new" : networkKey(edited.base)}
            {...edited}
            onSave={(network) =>
              run(async () => {
                await networks.save(network);
                setEdited(undefined);
                await networks.select(networkKey(network));
              })
            }
            onClose={() => setEdited(undefined)}
          />
        )}
      </div>
    </Card>
  );
}

function NetworkEditor({
  draft: first,
  base,
  onSave,
  onClose,
}: {
  readonly draft: NetworkDraft;
  readonly base: NetworkConfig | undefined;
  readonly onSave: (network: NetworkConfig) => void;
  readonly onClose: () => void;
}): ReactNode {
  const [draft, setDraft] = useState(first);
  const [json, setJson] = useState("");
  const [error, setError] = useState<unknown>();
  const [problems, setProblems] = useState<Partial<NetworkDraft>>({});
  const field = (key: keyof NetworkDraft, label: string, more: { hint?: string; rows?: number } = {}): ReactNode => (
    <TextField
      label={label}
      value={draft[key]}
      error={problems[key]}
      onChange={(value) => setDraft({ ...draft, [key]: value })}
      {...more}
    />
  );
  const attempt = (read: () => NetworkConfig, findProblems?: typeof findFieldProblems): void => {
    setError(undefined);
    setProblems({});
    try {
      onSave(read());
    } catch (thrown) {
      const found = findProblems?.(thrown) ?? {};
      setProblems(found);
      if (Object.keys(found).length === 0) setError(thrown);
    }
  };
  return (
    <section className="stack" aria-label={base === undefined ? "Add a network" : `Edit ${base.name}`}>
      <h3>{base === undefined ? "Add a network" : `Edit ${base.name}`}</h3>
      <div className="grid-2">
        {field("name", "Name")}
        {field("chainId", "Chain ID")}
        {field("market", "Address of the job market")}
        {field("queryMarket", "Address of the question market", { hint: "Leave it empty if there's none." })}
        {field("fromBlock", "First block", { hint: "The block the market was deployed in. Nothing earlier is read." })}
        {field("confirmations", "Confirmations", { hint: "Blocks after which an event counts, its own included." })}
        {field("firstVisitBlocks", "Blocks to read on a first visit", {
          hint: "The newest ones. What is older comes from an index.",
        })}
        {field("index", "Index", {
          hint: "Optional. An endpoint that answers eth_getLogs for long ranges.",
        })}
      </div>
      {field("rpc", "RPC endpoints", { rows: 2, hint: "One per line, the preferred first." })}
      {field("rpcBatch", "Calls in one request", {
        hint: "As many as your endpoints accept. Leave it empty if you don't know.",
      })}
      {field("relays", "Relays", { rows: 2, hint: "One per line." })}
      {field("domains", "Data providers", { rows: 2, hint: "One web address per line." })}
      {field("tokens", "Tokens", {
        rows: 2,
        hint: "One per line: address, symbol, decimals. On well-known chains, a symbol such as USDC is enough.",
      })}
      <div className="row">
        <Button kind="primary" onPress={() => attempt(() => parseNetworkDraft(draft, base), findFieldProblems)}>
          Save and use
        </Button>
        <Button onPress={onClose}>Cancel</Button>
        <span role="status">{Object.keys(problems).length > 0 && "Correct the marked fields."}</span>
      </div>
      <Disclosure title="Paste settings as JSON">
        <div className="stack">
          <TextField label="A network as in config.json" value={json} onChange={setJson} rows={6} />
          <div>
            <Button
              isDisabled={json.trim() === ""}
              onPress={() => attempt(() => parseNetwork(readShared(json, "a network")))}
            >
              Use this JSON
            </Button>
          </div>
        </div>
      </Disclosure>
      {error ? <ErrorNote error={error} /> : undefined}
    </section>
  );
}

type EndpointStatus = { readonly chainId: number; readonly block: bigint; readonly latencyMs: number };

function Endpoints(): ReactNode {
  const { network, relays } = useSession();
  const { warnings } = useMarket("warnings");
  return (
    <Card title="Endpoints">
      <div className="stack">
        <ul className="stack" aria-label="RPC endpoints">
          {network.rpc.map((url) => (
            <EndpointTest key={url} url={url} />
          ))}
        </ul>
        {warnings.map(({ code, message }) => (
          <Note key={message} tone="warn">
            <p>
              {code === "header-format"
                ? "An endpoint sends blocks that this app can't fully check."
                : "The chain's speed doesn't match these settings. The app still waits at least as long as intended."}
            </p>
            <p className="soft small" lang="en">
              {message}
            </p>
          </Note>
        ))}
        <RelayTest key={relays.urls.join()} />
        <Facts
          rows={[
            ["Job market", <Hash key="j" value={network.market} label="address of the job market" />],
            [
              "Question market",
              network.queryMarket === undefined ? (
                "–"
              ) : (
                <Hash key="q" value={network.queryMarket} label="address of the question market" />
              ),
            ],
            ["Confirmations", count(network.confirmations, "block")],
            ["Index for older history", network.index === undefined ? "–" : <code key="i">{network.index}</code>],
          ]}
        />
      </div>
    </Card>
  );
}

function EndpointTest({ url }: { readonly url: string }): ReactNode {
  const { network } = useSession();
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: ["node-test", url],
    enabled: false,
    retry: false,
    queryFn: async (): Promise<EndpointStatus> => {
      const node = createPublicClient({ transport: rpcTransport([url], { retries: 0, timeoutMs: 5_000 }) });
      const begin = performance.now();
      const chainId = await node.getChainId();
      const latencyMs = Math.round(performance.now() - begin);
      return { chainId, block: await node.getBlockNumber(), latencyMs };
    },
  });

  const renderTestResult = (): ReactNode => {
    if (isFetching) return <Wait>Waiting for the endpoint</Wait>;

    if (error) return <ErrorNote error={error} />;

    if (data === undefined) return undefined;
    if (data.chainId === network.chainId)
      return (
        <Note tone="good">
          <p>
            Chain ID {data.chainId}, block {String(data.block)}, answered in {data.latencyMs} ms.
          </p>
        </Note>
      );

    return (
      <Note tone="bad">
        <p>
          This endpoint is on chain {data.chainId}, and {network.name} is chain {network.chainId}. It can't be used.
        </p>
      </Note>
    );
  };

  return (
    <li className="stack-tight">
      <div className="row-apart">
        <code>{url}</code>
        <Button isSmall isDisabled={isFetching} aria-label={`Test ${url}`} onPress={() => void refetch()}>
          Test
        </Button>
      </div>
      {renderTestResult()}
    </li>
  );
}

function RelayTest(): ReactNode {
  const { relays, networkKey: key } = useSession();
  const { data, isFetching, refetch } = useQuery({
    queryKey: ["relay-test", key],
    enabled: false,
    queryFn: ({ signal }) => relays.status({ signal }),
  });
  return (
    <div className="stack-tight">
      <div className="row-apart">
        <h3>Relays</h3>
        <Button isSmall isDisabled={isFetching} onPress={() => void refetch()}>
          Test the relays
        </Button>
      </div>
      {isFetching ? <Wait>Waiting for the relays</Wait> : undefined}
      <ul className="stack-tight" aria-label="Relays">
        {relays.urls.map((url) => {
          const state = data?.find((entry) => entry.url === url);

          const renderState = (): ReactNode => {
            if (state === undefined) return <span className="soft small">Not tested</span>;

            if (state.error === undefined) return <Badge tone="good">Responding</Badge>;

            return (
              <span className="small">
                <Badge tone="bad">Not responding</Badge> {state.error.message}
              </span>
            );
          };

          return (
            <li key={url} className="row-apart">
              <code>{url}</code>
              {renderState()}
            </li>
          );
        })}
      </ul>
      <p className="soft small">
        Relays pass on messages and encrypted data. They can't read your data or change it, and your money doesn't
        depend on them.
      </p>
    </div>
  );
}

function Theme(): ReactNode {
  const { choice, choose } = useTheme();
  return (
    <Select<ThemeChoice>
      label="Theme"
      value={choice}
      onChange={choose}
      options={[
        { id: "system", label: "Match my system" },
        { id: "light", label: "Light" },
        { id: "dark", label: "Dark" },
      ]}
    />
  );
}

function Storage(): ReactNode {
  const { networkKey: key, network } = useSession();
  const { cursor } = useMarket("cursor");
  const { restart } = useHub();
  const { error, run } = useTask();
  const { data } = useQuery({
    queryKey: ["storage", key, cursor],
    placeholderData: (before) => before,
    queryFn: async () => {
      const logs = (await logsAbove(key, -1)).length;
      const { usage } = (await navigator.storage?.estimate?.()) ?? {};
      return { logs, usage };
    },
  });
  return (
    <Card isPlain title="Storage">
      <div className="stack">
        {data === undefined ? (
          <Wait>Looking at what is stored</Wait>
        ) : (
          <Facts
            rows={[
              [`Loaded from ${network.name}`, `${count(data.logs, "event")} up to block ${Math.max(cursor, 0)}`],
              ["This site keeps", data.usage === undefined ? "–" : formatBytes(data.usage)],
            ]}
          />
        )}
        <p className="soft small">
          If you clear the saved history, the app reads it again. Keys, networks and your trust list stay.
        </p>
        <div>
          <Button isSmall onPress={() => void run(restart)}>
            Clear the saved history
          </Button>
        </div>
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
    </Card>
  );
}
