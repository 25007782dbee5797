import { type ReactNode, useMemo } from "react";
import type { Address } from "viem";
import { useNames, useSession } from "../../connection/index.ts";
import { countJobs, useTaskRuns } from "../../data/task-runs.ts";
import { count, formatInteger, shortHex } from "../../lib/format.ts";
import { useAddressQuery } from "../../lib/location.ts";
import { useMarket } from "../../market/index.ts";
import { Age, JobLink, JobTable } from "../../parts/job-table.tsx";
import { useOwnAccounts } from "../../parts/own-accounts.ts";
import { listSeatedProviders } from "../../parts/seats.ts";
import { routes } from "../../routes.ts";
import { Badge, Button, ButtonLink, Card, Checkbox, Empty, ErrorNote, Page, Select, Wait } from "../../ui/index.ts";
import { filterJobs, type JobFilter, PAGE_SIZE, readFilter, type StatusFilter, writeFilter } from "./job-list.ts";
import styles from "./jobs.module.css";
import { useOwnRequests } from "./use-own-requests.ts";
import { useRunCells } from "./use-run-cells.tsx";

const statusOptions: readonly { readonly id: StatusFilter; readonly label: string }[] = [
  { id: "all", label: "Any status" },
  { id: "open", label: "Running" },
  { id: "accepted", label: "Done" },
  { id: "inconclusive", label: "No result" },
];

/** All of the market's jobs, with filters that are kept in the URL. */
export default function JobsPage(): ReactNode {
  const { model, isCurrent } = useMarket("model", "isCurrent");
  const { account } = useSession();
  const accounts = useOwnAccounts(account?.address);
  const [query, setQuery] = useAddressQuery();
  const filter = readFilter(query);
  const cells = useRunCells();
  const jobs = useMemo(
    () => filterJobs(model.jobs.values(), readFilter(query), accounts),
    [model.jobs, query, accounts],
  );
  const pages = Math.max(1, Math.ceil(jobs.length / PAGE_SIZE));
  const page = Math.min(filter.page, pages);
  const change = (changes: Partial<JobFilter>): void => setQuery(writeFilter({ ...filter, page: 1, ...changes }));
  const isFiltered = writeFilter({ ...filter, page: 1 }).size > 0;

  const renderJobs = (): ReactNode => {
    if (jobs.length > 0)
      return <JobTable label="Jobs" cells={cells} jobs={jobs.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)} />;

    if (isFiltered) return <Empty>No job matches these filters.</Empty>;

    if (isCurrent) return <Empty>There are no jobs here yet.</Empty>;

    return <Wait>Reading the jobs from the chain</Wait>;
  };

  return (
    <Page
      title="Jobs"
      lead="Anyone can see a job and its price. Its data and result are private, unless it's a contract's order or was made public."
      actions={
        <ButtonLink kind="primary" href={routes.request}>
          New job
        </ButtonLink>
      }
    >
      <OwnRuns />
      <OwnRequests />
      <OwnJobs />
      <Card isPlain title="All jobs">
        <div className="stack">
          <Filters filter={filter} onChange={change} />
          <div className="row-apart">
            <span className="soft small" role="status">
              {isFiltered
                ? `${formatInteger(jobs.length)} of ${count(model.jobs.size, "job")}`
                : count(jobs.length, "job")}
            </span>
            {isFiltered ? (
              <Button kind="quiet" isSmall onPress={() => setQuery(new URLSearchParams())}>
                Show all jobs
              </Button>
            ) : undefined}
          </div>
          {renderJobs()}
          {pages > 1 ? (
            <nav className="row-apart" aria-label="Pages of the list">
              <Button isSmall isDisabled={page === 1} onPress={() => change({ page: page - 1 })}>
                Newer jobs
              </Button>
              <span className="soft small">
                Page {page} of {pages}
              </span>
              <Button isSmall isDisabled={page === pages} onPress={() => change({ page: page + 1 })}>
                Older jobs
              </Button>
            </nav>
          ) : undefined}
        </div>
      </Card>
    </Page>
  );
}

const ANY = "any";

function Filters({
  filter,
  onChange,
}: {
  readonly filter: JobFilter;
  readonly onChange: (changes: Partial<JobFilter>) => void;
}): ReactNode {
  const { model } = useMarket("model");
  const { account, network } = useSession();
  const getName = useNames();
  const providers = useMemo(() => listSeatedProviders(model), [model]);
  const tokens = useMemo(() => {
    const seen = [...model.jobs.values()].map(({ facts }) => facts.terms.token);
    return distinct([...network.tokens.map(({ address }) => address), ...seen]);
  }, [model, network]);
  const label = (address: Address): string => {
    const { name } = getName(address);
    return name === undefined ? shortHex(address) : `${name} (${shortHex(address)})`;
  };
  return (
    <div className={styles.filters}>
      <Select
        label="Status"
        value={filter.status}
        onChange={(status) => onChange({ status })}
        options={statusOptions}
      />
      <Select
        label="Provider"
        value={filter.provider?.toLowerCase() ?? ANY}
        onChange={(id) => onChange({ provider: id === ANY ? undefined : (id as Address) })}
        options={[
          { id: ANY, label: "Any provider" },
          ...distinct([...providers, ...(filter.provider === undefined ? [] : [filter.provider])]).map((address) => ({
            id: address.toLowerCase(),
            label: label(address),
          })),
        ]}
      />
      {tokens.length > 1 ? (
        <Select
          label="Token"
          value={filter.token?.toLowerCase() ?? ANY}
          onChange={(id) => onChange({ token: id === ANY ? undefined : (id as Address) })}
          options={[
            { id: ANY, label: "Any token" },
            ...tokens.map((address) => ({ id: address.toLowerCase(), label: label(address) })),
          ]}
        />
      ) : undefined}
      <div className={styles.mine}>
        {(account !== undefined || filter.isMine) && (
          <Checkbox isSelected={filter.isMine} onChange={(isMine) => onChange({ isMine })}>
            Only mine
          </Checkbox>
        )}
      </div>
    </div>
  );
}

function distinct(addresses: readonly Address[]): readonly Address[] {
  return [...new Map(addresses.map((address) => [address.toLowerCase(), address])).values()];
}

/** What the connected account requested, newest first. */
function OwnJobs(): ReactNode {
  const { model } = useMarket("model");
  const { account } = useSession();
  const accounts = useOwnAccounts(account?.address);
  const jobs = useMemo(
    () => filterJobs(model.jobs.values(), { ...readFilter(new URLSearchParams()), isMine: true }, accounts),
    [model.jobs, accounts],
  );
  const cells = useRunCells();
  if (account === undefined || jobs.length === 0) return;
  return (
    <Card title="Your jobs" aside={<a href={routes.account}>Payments and refunds</a>}>
      <JobTable isShort label="Your jobs" cells={cells} jobs={jobs.slice(0, MAX_OWN_JOBS)} />
    </Card>
  );
}

/** The filter below shows all of them. */
const MAX_OWN_JOBS = 5;

/** This browser's batches. */
function OwnRuns(): ReactNode {
  const { networkKey } = useSession();
  const { value: runs = [] } = useTaskRuns(networkKey);
  if (runs.length === 0) return;
  return (
    <Card title="Your programs with many inputs">
      <ul className="stack-tight" aria-label="Your programs with many inputs">
        {runs.map((run) => {
          const { all, paid } = countJobs(run);
          return (
            <li key={run.id} className="row-apart">
              <a href={routes.tasks(run.id)}>{run.label}</a>
              <span className="soft small">
                {paid < all && <Badge tone="warn">Waiting for you</Badge>}{" "}
                <span>
                  {formatInteger(Math.min(Object.keys(run.costs).length * run.perJob, run.count))} of{" "}
                  {count(run.count, "result")}
                </span>{" "}
                · <Age at={Math.floor(run.createdAt / 1000)} />
              </span>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}

/** This browser's jobs that the table lacks. */
function OwnRequests(): ReactNode {
  const { requests, unread, error } = useOwnRequests();
  if (error) return <ErrorNote error={error} />;
  return (
    <>
      {requests.length === 0 ? undefined : (
        <Card title="Not paid yet">
          <ul className="stack-tight" aria-label="Not paid yet">
            {requests.map(({ jobId, createdAt, publishedAt }) => (
              <li key={jobId} className="row-apart">
                <JobLink jobId={jobId} />
                <span className="soft small">
                  {publishedAt === undefined ? "Didn't reach anybody" : "Providers were asked"} ·{" "}
                  <Age at={Math.floor(createdAt / 1000)} />
                </span>
              </li>
            ))}
          </ul>
        </Card>
      )}
      {unread.length === 0 ? undefined : (
        <Card title="Your older jobs">
          <ul className="stack-tight" aria-label="Your older jobs">
            {unread.map(({ jobId, createdAt }) => (
              <li key={jobId} className="row-apart">
                <JobLink jobId={jobId} />
                <span className="soft small">
                  <Age at={Math.floor(createdAt / 1000)} />
                </span>
              </li>
            ))}
          </ul>
        </Card>
      )}
    </>
  );
}
