import { listOrders } from "@quorate/sdk/internal/orders";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect } from "react";
import { type Address, type Hex, isAddressEqual } from "viem";
import { Redirect } from "wouter";
import { AddressName, useDomains, useNames, useProfiles, useSession } from "../../connection/index.ts";
import { useTaskRuns } from "../../data/task-runs.ts";
import { count, shortHex } from "../../lib/format.ts";
import { useAddressQuery } from "../../lib/location.ts";
import { type MarketJob, useIsHistoryPartial, useMarket } from "../../market/index.ts";
import { JobLink, JobTable } from "../../parts/job-table.tsx";
import { useJobNames, useOwnJobs } from "../../parts/own-jobs.ts";
import { routes } from "../../routes.ts";
import { Card, Empty, ErrorNote, Page, Wait } from "../../ui/index.ts";
import { findId } from "./find.ts";
import { isMatch, readSearch } from "./read-search.ts";

const MAX_RESULTS = 25;

/** Finds an account, a job, an order or a transaction, by its ID, its name or a link to it. */
export default function SearchPage(): ReactNode {
  const [query] = useAddressQuery();
  const search = readSearch(query.get("q") ?? "");

  return (
    <Page title="Search">
      {search.kind === "page" && <OpenPage fragment={search.fragment} />}
      {search.kind === "address" && <ByAddress key={search.address} address={search.address} />}
      {search.kind === "id" && <ById key={search.id} id={search.id} />}
      {search.kind === "text" && <ByText text={search.text} />}
    </Page>
  );
}

/** The router's own redirect would move a fragment's query to where the host sees it. */
function OpenPage({ fragment }: { readonly fragment: string }): undefined {
  useEffect(() => location.replace(fragment), [fragment]);
}

function ById({ id }: { readonly id: Hex }): ReactNode {
  const session = useSession();
  const { data, error, refetch } = useQuery({
    queryKey: ["search", session.networkKey, id],
    gcTime: 0,
    queryFn: () => findId(session, id),
  });
  if (error) return <ErrorNote error={error} onRetry={() => void refetch()} />;
  if (data === undefined) return <Wait>Looking for it on the chain</Wait>;

  const { jobIds, orderIds, isTransaction } = data;
  const [only, other] = [...orderIds.map(routes.order), ...jobIds.map(routes.job)];
  if (only === undefined && isTransaction)
    return <Empty>This transaction doesn't belong to a job or order here.</Empty>;
  if (only === undefined) return <Empty>No job, order or transaction on this network has this ID.</Empty>;
  if (other === undefined) return <Redirect to={only.slice(1)} replace />;

  return (
    <Card title="In this transaction">
      <ul className="stack-tight">
        <OrderLinks orderIds={orderIds} />
        {jobIds.map((jobId) => (
          <li key={jobId}>
            Job <JobLink jobId={jobId} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

function ByAddress({ address }: { readonly address: Address }): ReactNode {
  const { jobs: client, network, networkKey } = useSession();
  const { model, since = network.fromBlock, isCurrent } = useMarket("model", "since", "isCurrent");
  const { jobOrders } = network;

  const orders = useQuery({
    queryKey: ["orders of", networkKey, address, since],
    enabled: jobOrders !== undefined && isCurrent,
    async queryFn({ signal }) {
      const ids: Hex[] = [];
      const search = { jobOrders: jobOrders as Address, consumer: address, fromBlock: since, signal };
      for await (const { orderId } of listOrders(client, search)) if (ids.push(orderId) === MAX_RESULTS) break;
      return ids;
    },
  });

  const all = [...model.jobs.values()].reverse();
  const requested = all.filter(({ facts }) => isAddressEqual(facts.request.requester, address));
  const served = all.filter(({ facts }) =>
    facts.terms.places.some(({ provider }) => isAddressEqual(provider, address)),
  );
  return (
    <>
      <p className="row">
        <AddressName address={address} isLinked={false} />
        <a href={routes.provider(address)}>Its record as a provider</a>
      </p>
      {orders.error ? <ErrorNote error={orders.error} onRetry={() => void orders.refetch()} /> : undefined}
      {orders.data?.length ? (
        <Card title="Its newest orders">
          <ul className="stack-tight">
            <OrderLinks orderIds={orders.data} />
          </ul>
        </Card>
      ) : undefined}
      <Jobs title="Jobs that it requested" jobs={requested} />
      {served.length > 0 && <Jobs title="Jobs that it worked on" jobs={served} />}
    </>
  );
}

function ByText({ text }: { readonly text: string }): ReactNode {
  const { model, isCurrent } = useMarket("model", "isCurrent");
  const { profiles, isLoaded } = useProfiles();
  const domains = useDomains();
  const getLabel = useNames();
  const getJobName = useJobNames();
  const { network, networkKey } = useSession();
  const { value: runs = [] } = useTaskRuns(networkKey);
  const { records } = useOwnJobs();

  const all = [...model.jobs.values()].reverse();
  const known = [
    ...profiles.keys(),
    ...domains.flatMap(({ info }) => info?.provider ?? []),
    ...all.flatMap(({ facts }) => [facts.request.requester, ...facts.terms.places.map(({ provider }) => provider)]),
  ];
  const addresses = [...new Set(known.map((address) => address.toLowerCase() as Address))];

  const accounts = addresses.filter((id) => isMatch(text, { id, name: getLabel(id).name }));
  const batches = runs.filter(({ label }) => isMatch(text, { name: label }));
  const jobs = all.filter(({ facts: { jobId } }) => isMatch(text, { id: jobId, name: getJobName(jobId) }));
  const unlisted = records
    .filter(({ chainId, market }) => chainId === network.chainId && isAddressEqual(market, network.market))
    .filter(({ jobId, label }) => !model.jobs.has(jobId) && isMatch(text, { id: jobId, name: label }));

  if (accounts.length + batches.length + jobs.length + unlisted.length === 0) {
    if (!isCurrent || !isLoaded) return <Wait>Looking for it</Wait>;
    return <Empty>Nothing was found. Enter a name, an address, an ID or a link. Only your own jobs have names.</Empty>;
  }

  return (
    <>
      <Links title="Providers and other accounts">
        {accounts.map((address) => (
          <li key={address} className="row">
            <AddressName address={address} />
            <a href={routes.search(address)}>
              <code>{shortHex(address)}</code>
            </a>
          </li>
        ))}
      </Links>
      <Links title="Your programs with many inputs">
        {batches.map(({ id, label }) => (
          <li key={id}>
            <a href={routes.tasks(id)}>{label}</a>
          </li>
        ))}
      </Links>
      {jobs.length > 0 && <Jobs title="Jobs" jobs={jobs} />}
      <Links title="Your unpaid and older jobs">
        {unlisted.map(({ jobId }) => (
          <li key={jobId}>
            <JobLink jobId={jobId} />
          </li>
        ))}
      </Links>
    </>
  );
}

function Links({ title, children }: { readonly title: string; readonly children: readonly ReactNode[] }): ReactNode {
  if (children.length === 0) return undefined;
  return (
    <Card isPlain title={title}>
      <ul className="stack-tight" aria-label={title}>
        {children.slice(0, MAX_RESULTS)}
      </ul>
    </Card>
  );
}

function Jobs({ title, jobs }: { readonly title: string; readonly jobs: readonly MarketJob[] }): ReactNode {
  const { isCurrent } = useMarket("isCurrent");
  const isPartial = useIsHistoryPartial();
  return (
    <Card isPlain title={title} aside={isCurrent && <span className="soft small">{count(jobs.length, "job")}</span>}>
      <div className="stack-tight">
        {jobs.length > 0 && <JobTable label={title} jobs={jobs.slice(0, MAX_RESULTS)} />}
        {!isCurrent && <Wait>Reading the jobs from the chain</Wait>}
        {jobs.length > MAX_RESULTS && <p className="soft small">Only the newest are listed.</p>}
        {isPartial && (
          <p className="soft small">
            Only recent blocks were searched. To search all of them, press “Read all of it” at the bottom of the page.
          </p>
        )}
      </div>
    </Card>
  );
}

function OrderLinks({ orderIds }: { readonly orderIds: readonly Hex[] }): ReactNode {
  return orderIds.map((orderId) => (
    <li key={orderId}>
      <a href={routes.order(orderId)}>Order {shortHex(orderId)}</a>
    </li>
  ));
}
