import { ReportCode, readDataNote } from "@quorate/core";
import { type Certificate, type CheckedCertificate, checkCertificate, parseCertificate } from "@quorate/sdk";
import type { PackageRunner } from "@quorate/sdk/steps";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useId, useMemo, useState } from "react";
import { isAddressEqual, sha256 } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { networkKey, useSession, useTrustPolicy } from "../connection/index.ts";
import { explain } from "../lib/explain.ts";
import { toAppUrl } from "../lib/share.ts";
import { routes } from "../routes.ts";
import { Button, Disclosure, ErrorNote, Note, Wait } from "../ui/index.ts";
import type { Requirements } from "./announcement-form.tsx";
import { CertificateDocument } from "./certificate-document.tsx";
import { fitLink } from "./certificate-link.ts";
import { CertificateVerdict } from "./certificate-verdict.tsx";
import { wording } from "./certificate-wording.ts";
import { MAX_QR_LENGTH } from "./shared-link.tsx";

const AnnouncementForm = lazy(() => import("./announcement-form.tsx"));
const OriginNote = lazy(() => import("./origin-note.tsx"));

/** Checks a certificate against the chain. `checkCertificate` makes the whole verdict: this page adds no claim of its own. */
export function CertificateView({ text }: { readonly text: string }): ReactNode {
  const [announced, setAnnounced] = useState<Requirements>();
  // Undefined until the form is first opened. After that, it keeps what was typed.
  const [isComparing, setComparing] = useState<boolean>();
  const [hasNote, setHasNote] = useState(false);
  const given = useMemo(() => tryParse(text), [text]);
  const shown = typeof given === "string" ? undefined : given.package;

  const openForm = ({ package: pkg }: CheckedCertificate): void => {
    setHasNote(pkg !== undefined && readDataNote(pkg) !== undefined);
    setComparing(true);
  };

  return (
    <>
      <CheckedView text={text} given={given} announced={announced} onCompare={openForm} />
      <Suspense>
        {isComparing !== undefined && (
          <AnnouncementForm
            isOpen={isComparing}
            hasData={shown !== undefined && !("parts" in shown)}
            hasNote={hasNote}
            onCompare={setAnnounced}
            onClose={() => setComparing(false)}
          />
        )}
      </Suspense>
    </>
  );
}

function CheckedView({
  text,
  given,
  announced,
  onCompare,
}: {
  readonly text: string;
  readonly given: Certificate | string;
  readonly announced: Requirements | undefined;
  readonly onCompare: (checked: CheckedCertificate) => void;
}): ReactNode {
  const { networks, network: selected } = useSession();
  const network = findNetwork(given, networks.all) ?? selected;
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
  const isLink = /^\S*#\/certificate\/\S*$/.test(text.trim());
  const code = useMemo(
    () => (isLink && typeof given !== "string" ? fitLink(given, MAX_QR_LENGTH) : undefined),
    [isLink, given],
  );
  // The text may be too long for a cache key.
  const id = useId();
  const required = useMemo(() => ({ ...announced, table: announced?.table && sha256(announced.table) }), [announced]);
  const query = useQuery<CheckedCertificate>({
    queryKey: ["certificate", id, chainId, market, rpc, knownProviders, runs, extra, required],
    enabled: trust.isLoaded,
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    // A verdict must not stay on screen once the reader requires something else.
    placeholderData: (earlier, last) => (runs > 0 && last?.queryKey.at(-1) === required ? earlier : undefined),
    queryFn: ({ signal }) => {
      const again = runs > 0 && runHere(signal);
      const accepts = { ...announced, chainId, market };
      return checkCertificate(given, { accepts, knownProviders, rpc, originRpc, again, wording, signal });
    },
  });
  if (query.error !== null) return <ErrorNote error={query.error} onRetry={() => void query.refetch()} />;
  if (query.data === undefined) return <Wait>Comparing it with the chain of {name}</Wait>;
  const checked = query.data;
  const { verdict, sentence, certificate } = checked;
  if (certificate === undefined && isLink) {
    return (
      <Note tone="warn">
        <p>This link can't be read. It was probably cut off. Ask the sender for the whole link, or for the file.</p>
        <Disclosure title="Details">{sentence}</Disclosure>
      </Note>
    );
  }

  const canCompare = certificate?.package !== undefined && (verdict === "accepted" || announced !== undefined);
  const needsAnnouncement = checked.caveats.some(({ id }) => id === "typedChoice" || id === "drawAccount");
  const banner = (
    <CertificateVerdict checked={checked} required={announced}>
      {verdict === "unknown" && (
        <Button isSmall onPress={() => void query.refetch()}>
          Check again
        </Button>
      )}
      {canCompare && (
        <Button
          isSmall
          kind={needsAnnouncement && announced === undefined ? "primary" : "secondary"}
          onPress={() => onCompare(checked)}
        >
          {announced === undefined ? "Compare with the announcement" : "Change the comparison"}
        </Button>
      )}
    </CertificateVerdict>
  );
  if (verdict !== "accepted") return banner;

  return (
    <CertificateDocument
      checked={checked}
      verdict={banner}
      networkName={name}
      known={{ trusted, founders }}
      link={code && toAppUrl(routes.certificate(code.part))}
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

/** Returns text that doesn't parse as it is, so that the check can say why. */
function tryParse(text: string): Certificate | string {
  try {
    return parseCertificate(text);
  } catch {
    return text;
  }
}

/** Finds a certificate's network among those of this browser. */
function findNetwork(given: Certificate | string, all: readonly NetworkConfig[]): NetworkConfig | undefined {
  if (typeof given === "string") return undefined;
  const same = all.filter((network) => network.chainId === given.chainId);
  return same.find((network) => isAddressEqual(network.market, given.market)) ?? same[0];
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
