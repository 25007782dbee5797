import { listOrders } from "@quorate/sdk/internal/orders";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type Address, type Hex, isAddress, isAddressEqual, isHash } from "viem";
import { Redirect } from "wouter";
import { AddressName, useSession } from "../../connection/index.ts";
import { count, shortHex } from "../../lib/format.ts";
import { useAddressQuery } from "../../lib/location.ts";
import { type MarketJob, useIsHistoryPartial, useMarket } from "../../market/index.ts";
import { JobLink, JobTable } from "../../parts/job-table.tsx";
import { routes } from "../../routes.ts";
import { Card, Empty, ErrorNote, Page, Wait } from "../../ui/index.ts";
import { findId } from "./find.ts";

const MAX_RESULTS = 25;

/** Finds an address, a job, an order or a transaction. */
export default function SearchPage(): ReactNode {
  const [query] = useAddressQuery();
  const text = (query.get("q") ?? "").trim().toLowerCase();
  const hex = text.startsWith("0x") ? text : `0x${text}`;

  return (
    <Page title="Search">
      {isAddress(hex) && <ByAddress key={hex} address={hex} />}
      {isHash(hex) && <ById key={hex} id={hex} />}
      {!isAddress(hex) && !isHash(hex) && <ByPart text={text} />}
    </Page>
  );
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

function ByPart({ text }: { readonly text: string }): ReactNode {
  const { model } = useMarket("model");
  const jobs = [...model.jobs.values()].filter(({ facts }) => text !== "" && facts.jobId.includes(text));
  if (jobs.length > 0) return <Jobs title="Jobs with this in their ID" jobs={jobs.reverse()} />;
  return <Empty>Nothing was found. Enter a whole address, job ID, order ID or transaction hash.</Empty>;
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
