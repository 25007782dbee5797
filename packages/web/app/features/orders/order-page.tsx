import { fetchOrderProgram, getOrderStake, type OrderLog, type OrderStatus } from "@quorate/sdk/internal/orders";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useMemo, useState } from "react";
import { type Address, type Hex, hexToBytes, isHash } from "viem";
import { useParams } from "wouter";
import { AddressName, Amount, useSession } from "../../connection/index.ts";
import { shortHex } from "../../lib/format.ts";
import { useMarket } from "../../market/index.ts";
import { AgreementCard, describeAgreement, listAgreeing } from "../../parts/agreement.tsx";
import { JobLink } from "../../parts/job-table.tsx";
import { DownloadButton, ResultView } from "../../parts/result-view.tsx";
import type { Word } from "../../parts/verdicts.ts";
import { Badge, Card, Disclosure, Empty, ErrorNote, Facts, Hash, Note, Page, Wait } from "../../ui/index.ts";
import { type KnownOrder, useOrder } from "./use-order.ts";

const WORD_BYTES = 32;
const MAX_WORDS = 32;

const statusWords: Readonly<Record<Exclude<OrderStatus, "none">, Word & { readonly note: string }>> = {
  waiting: { text: "Waiting", tone: "info", note: "Waiting for a provider to start the job" },
  running: { text: "Running", tone: "info", note: "Providers are working on it" },
  "job-ok": { text: "Delivering", tone: "info", note: "Waiting for the result to be delivered" },
  "job-failed": {
    text: "Program failed",
    tone: "bad",
    note: "The program failed. The rest of the budget is due back.",
  },
  delivered: { text: "Done", tone: "good", note: "" },
  expired: { text: "Expired", tone: "neutral", note: "No job gave a result in time, so the budget went back." },
  "program-failed": {
    text: "Program failed",
    tone: "bad",
    note: "The program failed, and the providers agree on that.",
  },
  undelivered: { text: "Not delivered", tone: "bad", note: "The providers agreed, but nobody delivered the result." },
};

/** An order of a smart contract: its result, input, program and money. */
export default function OrderPage(): ReactNode {
  const { id = "" } = useParams<{ id: string }>();
  const { jobOrders } = useSession().network;
  if (jobOrders === undefined || !isHash(id)) return <NoOrder />;
  return <Order jobOrders={jobOrders} orderId={id.toLowerCase() as Hex} />;
}

function NoOrder(): ReactNode {
  return (
    <Page width="narrow" title="There's no such order">
      <Empty>Check its ID, and that you're on its network.</Empty>
    </Page>
  );
}

function Order({ jobOrders, orderId }: { readonly jobOrders: Address; readonly orderId: Hex }): ReactNode {
  const { order, status, error } = useOrder(jobOrders, orderId);
  if (status === "none") return <NoOrder />;

  const word = status && statusWords[status];
  return (
    <Page
      width="narrow"
      title={`Order ${shortHex(orderId)}`}
      lead="This order is public. Anyone can read its program, input and result."
      actions={word && <Badge tone={word.tone}>{word.text}</Badge>}
    >
      {error ? <ErrorNote error={error} /> : undefined}
      {order === undefined && !error ? <Wait>Reading the order from the chain</Wait> : undefined}
      {order && (
        <>
          <Outcome order={order} />
          <Card isPlain title="Input">
            <Bytes hex={order.input} name="input" />
          </Card>
          <Card title="Order">
            <OrderFacts order={order} />
          </Card>
          <Program jobOrders={jobOrders} programId={order.order.programId} />
        </>
      )}
    </Page>
  );
}

function findLast<Name extends OrderLog["eventName"]>(
  { logs }: KnownOrder,
  name: Name,
): Extract<OrderLog, { eventName: Name }> | undefined {
  return logs.findLast(({ eventName }) => eventName === name) as Extract<OrderLog, { eventName: Name }> | undefined;
}

function Outcome({ order }: { readonly order: KnownOrder }): ReactNode {
  const { model } = useMarket("model");
  const delivered = findLast(order, "OrderDelivered")?.args;

  if (delivered === undefined) {
    if (order.status === "delivered" || order.status === "none") return <Wait>Reading the order from the chain</Wait>;
    const { tone, note } = statusWords[order.status];
    return tone === "info" ? <Wait>{note}</Wait> : <Note tone={tone === "bad" ? "bad" : "info"}>{note}</Note>;
  }

  const job = model.jobs.get(delivered.jobId);
  const agreed = job === undefined ? [] : listAgreeing(job);
  return (
    <>
      {job?.facts.settled && (
        <AgreementCard title={describeAgreement(agreed.length, job.facts.terms.seats)} providers={agreed} />
      )}
      {findLast(order, "ConsumerCalled")?.args.success === false && (
        <Note tone="warn">The ordering contract failed to take the result. Anyone can repeat that call.</Note>
      )}
      <Card isPlain title="Result">
        <Bytes hex={delivered.result} name="result" />
      </Card>
    </>
  );
}

/** Contracts mostly exchange ABI-encoded words, which only make sense in hex. */
function Bytes({ hex, name }: { readonly hex: Hex; readonly name: string }): ReactNode {
  const bytes = useMemo(() => hexToBytes(hex), [hex]);
  if (bytes.length === 0) return <p className="soft">It's empty.</p>;
  if (!bytes.includes(0)) return <ResultView bytes={bytes} name={name} />;

  const words = hex.slice(2).match(/.{1,64}/g) ?? [];
  return (
    <div className="stack-tight">
      <pre className="small" style={{ whiteSpace: "pre-wrap", overflowWrap: "anywhere" }}>
        {words.slice(0, MAX_WORDS).join("\n")}
        {words.length > MAX_WORDS && "\n…"}
      </pre>
      {bytes.length === WORD_BYTES && <p className="soft small">As a whole number: {BigInt(hex).toString()}</p>}
      <div className="row">
        <DownloadButton bytes={bytes} name={`${name}.bin`} />
      </div>
    </div>
  );
}

function OrderFacts({ order }: { readonly order: KnownOrder }): ReactNode {
  const { consumer, terms } = order.order;
  const amount = (value: bigint): ReactNode => <Amount value={value} token={terms.token} />;

  const budget = getOrderStake(terms) + terms.keeperFee;
  const refunded = (findLast(order, "OrderDelivered") ?? findLast(order, "OrderFailed"))?.args.refunded;
  const jobIds = order.logs.flatMap((log) => (log.eventName === "OrderOpened" ? log.args.jobId : []));

  const rows: (readonly [string, ReactNode])[] = [
    ["Ordered by", <AddressName key="consumer" address={consumer} />],
    ["Order ID", <Hash key="id" value={order.orderId} label="order ID" />],
    ["Budget", amount(budget)],
  ];
  if (refunded !== undefined) rows.push(["Refund", amount(refunded)], ["Cost", amount(budget - refunded)]);
  if (jobIds.length > 0) {
    const links = jobIds.map((jobId) => <JobLink key={jobId} jobId={jobId} />);
    rows.push([
      "Job",
      <span key="jobs" className="row">
        {links}
      </span>,
    ]);
  }
  return <Facts rows={rows} />;
}

function Program({ jobOrders, programId }: { readonly jobOrders: Address; readonly programId: Hex }): ReactNode {
  const { jobs, networkKey } = useSession();
  const [isAsked, setAsked] = useState(false);
  const { data, error } = useQuery({
    queryKey: ["order program", networkKey, programId],
    enabled: isAsked,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async ({ signal }) => (await fetchOrderProgram(jobs, { jobOrders, programId, signal })).package,
  });

  const files = [...(data?.files ?? [])].filter(([, bytes]) => bytes.length > 0);
  return (
    <Disclosure title="Read the program" onOpen={() => setAsked(true)}>
      <div className="stack">
        <Facts rows={[["Program ID", <Hash key="id" value={programId} label="program ID" />]]} />
        {error ? <ErrorNote error={error} /> : undefined}
        {isAsked && data === undefined && !error ? <Wait>Loading the program</Wait> : undefined}
        {files.map(([name, bytes]) => (
          <section key={name} className="stack-tight">
            <h3>{name}</h3>
            <ResultView bytes={bytes} name={name} />
          </section>
        ))}
      </div>
    </Disclosure>
  );
}
