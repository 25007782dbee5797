import { ReportCode } from "@quorate/core/internal";
import type { CheckedCertificate } from "@quorate/sdk";
import type { CheckCertificateOptions } from "@quorate/sdk/certificates";
import type { PackageRunner } from "@quorate/sdk/internal/steps";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useId, useState } from "react";
import { isAddressEqual } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { networkKey, useSession, useTrustPolicy } from "../connection/index.ts";
import { explain } from "../lib/explain.ts";
import { Button, ErrorNote, Wait } from "../ui/index.ts";
import { CertificateDocument } from "./certificate-document.tsx";
import { wording } from "./certificate-wording.ts";

const OriginNote = lazy(() => import("./origin-note.tsx"));

/** Checks a certificate against a network's chain, and shows it if it's accepted. The SDK makes the whole verdict. */
export function CheckedView<Checked extends CheckedCertificate>({
  network,
  check,
  required,
  link,
  renderVerdict,
  errorAction,
}: {
  readonly network: NetworkConfig;
  /** Gets this reader's market, endpoints and known providers. */
  readonly check: (options: CheckCertificateOptions) => Promise<Checked>;
  /** Stands for whatever else `check` requires. */
  readonly required: string;
  /** Printed as a QR code. */
  readonly link: string | undefined;
  readonly renderVerdict: (checked: Checked, retryButton: ReactNode) => ReactNode;
  /** What else the reader can do if the check fails. */
  readonly errorAction?: ReactNode;
}): ReactNode {
  const { networks } = useSession();
  const { chainId, market, rpc, name } = network;
  const trust = useTrustPolicy(networkKey(network));
  const trusted = trust.policy.allow.map(({ provider }) => provider);
  const founders = (network.foundingProviders ?? []).filter(
    ({ provider }) => !trust.policy.deny.some((blocked) => isAddressEqual(blocked.provider, provider)),
  );
  const knownProviders = [...trusted, ...founders.map(({ provider }) => provider)];

  const [runs, setRuns] = useState(0);
  const [extra, setExtra] = useState({ endpoint: "", tries: 0 });
  const originRpc = (chain: number): readonly string[] => [
    ...(extra.endpoint === "" ? [] : [extra.endpoint]),
    ...networks.all.flatMap((other) => (other.chainId === chain && chain !== chainId ? other.rpc : [])),
  ];

  // A certificate may be too long for a cache key.
  const id = useId();
  const query = useQuery<Checked>({
    queryKey: ["certificate", id, chainId, market, rpc, knownProviders, runs, extra, required],
    enabled: trust.isLoaded,
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    // A verdict must not stay on screen once the reader requires something else.
    placeholderData: (earlier, last) => (runs > 0 && last?.queryKey.at(-1) === required ? earlier : undefined),
    queryFn: ({ signal }) => {
      const again = runs > 0 && runHere(signal);
      return check({ accepts: { chainId, market }, knownProviders, rpc, originRpc, again, wording, signal });
    },
  });
  if (query.error !== null) {
    return (
      <ErrorNote error={query.error} onRetry={() => void query.refetch()}>
        {errorAction}
      </ErrorNote>
    );
  }
  if (query.data === undefined) return <Wait>Comparing it with the chain of {name}</Wait>;

  const checked = query.data;
  const retryButton = checked.verdict === "unknown" && (
    <Button isSmall onPress={() => void query.refetch()}>
      Check again
    </Button>
  );
  const verdict = renderVerdict(checked, retryButton);
  if (checked.verdict !== "accepted") return verdict;

  return (
    <CertificateDocument
      checked={checked}
      verdict={verdict}
      networkName={name}
      known={{ trusted, founders }}
      link={link}
      isRunning={query.isFetching}
      onRunAgain={() => setRuns(runs + 1)}
    >
      {checked.steps.some((step) => step.isOrigin) ? (
        <Suspense>
          <OriginNote
            checked={checked}
            endpoint={extra.endpoint}
            onCheck={(endpoint) => setExtra({ endpoint, tries: extra.tries + 1 })}
          />
        </Suspense>
      ) : undefined}
    </CertificateDocument>
  );
}

/** Runs in a worker. A run that this browser cuts short says nothing about the result. */
function runHere(signal: AbortSignal): PackageRunner {
  return async (pkg) => {
    const { run } = await import("../workers/run.ts");
    const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };

    try {
      const tried = await run(pkg, signal);
      if (tried.kind !== "out-of-time" && tried.kind !== "stopped") return tried;
      return { kind: "report", code: ReportCode.WallTime, detail: "It ran out of time.", usage };
    } catch (error) {
      return { kind: "report", code: ReportCode.HostFailure, detail: explain(error).message, usage };
    }
  };
}
