import type { CheckedCertificate } from "@quorate/sdk";
import { checkLink, formatLinkPart, isDraw, type LinkResult, type OpenedLink } from "@quorate/sdk/internal/links";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useSession } from "../../connection/index.ts";
import { toAppUrl } from "../../lib/share.ts";
import { CertificateVerdict } from "../../parts/certificate-verdict.tsx";
import { wording } from "../../parts/certificate-wording.ts";
import { CheckedView } from "../../parts/checked-view.tsx";
import { routes } from "../../routes.ts";
import { Disclosure, Moment, Note } from "../../ui/index.ts";
import styles from "./link-results.module.css";
import type { ReaderInput } from "./reader-form.tsx";

// Few readers open it, and its fields are large.
const ReaderForm = lazy(() => import("./reader-form.tsx"));

type Props = { readonly opened: OpenedLink; readonly seenAt: number | undefined };

/** Every result that the chain lists for a link, side by side. */
export function LinkResults({ opened, seenAt }: Props): ReactNode {
  const { results, announcement } = opened;
  const isCount = announcement.program.name === "stv";
  const hasOtherWinners = isCount && new Set(results.flatMap(readWinners)).size > 1;

  const getTitle = (index: number): string => {
    if (!isCount) return `Result ${index + 1}`;
    return index === 0 ? "First count" : `Recount ${index}`;
  };

  return (
    <>
      {results.length > 1 && (
        <Note tone={hasOtherWinners ? "warn" : "info"}>
          <p>
            {hasOtherWinners && <strong>The counts don't elect the same people. </strong>}
            <span>
              The organizer published {results.length} results under this name. They're all here, oldest first.
            </span>
          </p>
        </Note>
      )}
      <div className={styles.results}>
        {results.map((result, index) => (
          <section key={result.hash} className="stack" aria-label={getTitle(index)}>
            {results.length > 1 && (
              <header className="row-apart">
                <h2>{getTitle(index)}</h2>
                <span className="soft small">
                  <Moment at={result.recordedAt} />
                </span>
              </header>
            )}
            {result.state === "found" ? (
              <FoundResult opened={opened} seenAt={seenAt} result={result} />
            ) : (
              <Note tone="warn">
                {String(wording.failures[result.state === "missing" ? "resultMissing" : "resultForeign"])}
              </Note>
            )}
          </section>
        ))}
      </div>
    </>
  );
}

/** A count's winners as one text. Empty if the result isn't here, or isn't a count's. */
function readWinners(result: LinkResult): readonly string[] {
  if (result.state !== "found") return [];
  try {
    const { elected } = JSON.parse(new TextDecoder().decode(result.certificate.result));
    return [JSON.stringify(elected.toSorted())];
  } catch {
    return [];
  }
}

function FoundResult({
  opened,
  seenAt,
  result,
}: Props & { readonly result: Extract<LinkResult, { state: "found" }> }): ReactNode {
  const { network } = useSession();
  const [input, setInput] = useState<ReaderInput>();
  const [hasForm, setHasForm] = useState(false);
  const isDrawn = isDraw(opened.announcement.program);
  const { notBefore, table, encoding } = input ?? {};
  const states = opened.results.map(({ state }) => state);

  return (
    <>
      <CheckedView
        network={network}
        check={async (options) => {
          const { certificate } = result;
          const accepts = { ...options.accepts, table, encoding };
          const { results } = await checkLink(opened, { ...options, accepts, certificate, notBefore, seenAt });
          return results[0] as CheckedCertificate;
        }}
        required={JSON.stringify([states, seenAt, input?.id])}
        link={toAppUrl(routes.link(formatLinkPart(opened.link)))}
        renderVerdict={(checked, retryButton) => (
          <CertificateVerdict checked={checked} isLink hasTable={table !== undefined} focusKey={input}>
            {retryButton}
          </CertificateVerdict>
        )}
      />
      <Disclosure
        title={isDrawn ? "Compare with the link's date or the list" : "Compare with the original table"}
        onOpen={() => setHasForm(true)}
      >
        <Suspense>{hasForm && <ReaderForm isDraw={isDrawn} onCompare={setInput} />}</Suspense>
      </Disclosure>
    </>
  );
}
