import { Verdict } from "@quorate/core/internal";
import { type SettledOutput, settleOutputs } from "@quorate/sdk/internal";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useRef } from "react";
import { parseUnits } from "viem";
import { formatAmount, type Unit } from "../../lib/format.ts";
import { describeAgreement } from "../../parts/agreement.tsx";
import { verdictWords } from "../../parts/verdicts.ts";
import { Badge, ErrorNote, Wait } from "../../ui/index.ts";
import styles from "./cheat-example.module.css";
import { runExample } from "./run-example.ts";
import { falsify, findLeader } from "./totals.ts";

const TEST_DOLLARS: Unit = { symbol: "tUSD", decimals: 6 };
const PRICE = parseUnits("0.10", TEST_DOLLARS.decimals);

/** Runs the example once for each of three providers, falsifies the last result, and shows how the job settles. */
export default function CheatExample({ attempt }: { readonly attempt: number }): ReactNode {
  const { data, error, refetch } = useQuery({
    queryKey: ["cheat example", attempt],
    queryFn: ({ signal }) => playJob(signal),
    networkMode: "always",
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
  });

  if (error !== null) return <ErrorNote error={error} onRetry={() => void refetch()} />;
  return (
    <div role="status">{data === undefined ? <Wait>Running in this browser…</Wait> : <Ending providers={data} />}</div>
  );
}

async function playJob(signal: AbortSignal): Promise<readonly SettledOutput[]> {
  const first = await runExample(signal);
  const second = await runExample(signal);
  const third = falsify(await runExample(signal));

  return settleOutputs([first, second, third], PRICE);
}

function Ending({ providers }: { readonly providers: readonly SettledOutput[] }): ReactNode {
  const agreed = providers.filter(({ verdict }) => verdict === Verdict.Aligned);

  // On a phone, it starts below the screen's edge.
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    section.current?.scrollIntoView({ block: "nearest" });
  }, []);

  return (
    <section ref={section} className={styles.ending} aria-label="Demonstration">
      <div className="row-apart">
        <strong>{describeAgreement(agreed.length, providers.length)}</strong>
        <Badge tone="info">Demonstration</Badge>
      </div>
      <ol className={styles.providers}>
        {[...providers.entries()].map(([place, settled]) => (
          <ProviderRow key={place} number={place + 1} settled={settled} />
        ))}
      </ol>
      <p className="soft small">
        Your browser ran the program three times in the providers' sandbox, falsified one result, and applied the
        contract's rules. The providers and their prices are made up, and no money moved. If two cheated together, they
        would be the ones paid, so choose providers that are independent.
      </p>
    </section>
  );
}

function ProviderRow({ number, settled }: { readonly number: number; readonly settled: SettledOutput }): ReactNode {
  const { output, verdict, paid, heldBond } = settled;
  const { group, total } = findLeader(output) ?? {};
  const { text, tone } = verdictWords[verdict];

  return (
    <li data-tone={tone}>
      <p>
        Provider {number}:{" "}
        <strong>
          {group} wins with {total}.
        </strong>
      </p>
      <p className="small">
        <span className={styles.verdict}>{text}.</span>{" "}
        <span>{paid > 0n ? `Gets ${formatAmount(paid, TEST_DOLLARS)}.` : "Gets nothing."}</span>{" "}
        {heldBond > 0n && <span>Its bond, a deposit of {formatAmount(heldBond, TEST_DOLLARS)}, is put on hold.</span>}
      </p>
    </li>
  );
}
