import type { CheckedCertificate } from "@quorate/sdk";
import { CircleAlert, CircleCheck, Info, TriangleAlert } from "lucide-react";
import { type ReactNode, useEffect, useRef } from "react";
import type { Tone } from "../ui/index.ts";
import { AccountLine } from "./account-line.tsx";
import styles from "./certificate-view.module.css";

const icons = { good: CircleCheck, info: Info, warn: TriangleAlert, bad: CircleAlert } as const;

/** A certificate's verdict, with all of its caveats. After a comparison, it takes the focus. */
export function CertificateVerdict({
  checked,
  hasTable,
  isLink,
  focusKey,
  children,
}: {
  readonly checked: CheckedCertificate;
  /** The reader has compared it with the original table. */
  readonly hasTable: boolean;
  /** It was checked under a link. */
  readonly isLink: boolean;
  /** What the reader compared it with, if anything. */
  readonly focusKey: unknown;
  /** What the reader can do next. */
  readonly children: ReactNode;
}): ReactNode {
  const { verdict, sentence, caveats, certificate } = checked;
  const { tone, title } = getHeadline(checked);
  const isTableClaimed = !hasTable && checked.ruleFacts?.some(({ id }) => id === "tableRows");
  const Icon = icons[tone];

  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    if (focusKey === undefined) return;
    section.current?.scrollIntoView({ block: "center" });
    section.current?.focus({ preventScroll: true });
  }, [focusKey]);

  return (
    <section ref={section} className={styles.verdict} aria-label="Verdict" data-tone={tone} tabIndex={-1}>
      <h2>
        <Icon size={22} aria-hidden />
        {title}
      </h2>
      {verdict === "accepted" && certificate && <AccountLine account={certificate.request.requester} isLink={isLink} />}
      <p>{sentence}</p>
      {verdict === "accepted" && hasTable && <p>Your table yields the job's data.</p>}
      {tone === "good" && isTableClaimed && (
        <p className="small">Only the original table can confirm the rows that the organizer reports.</p>
      )}
      {caveats.length > 0 && (
        <details className="small">
          <summary>What does that mean?</summary>
          {[...new Set(caveats.map(({ words }) => words))].map((words) => (
            <p key={words}>{words}</p>
          ))}
        </details>
      )}
      {children}
    </section>
  );
}

function getHeadline({ verdict, caveats, isIncomparable }: CheckedCertificate): { tone: Tone; title: string } {
  if (isIncomparable) return { tone: "info", title: "Something is missing" };
  if (verdict === "refused") return { tone: "bad", title: "Don't rely on it" };
  if (verdict !== "accepted") return { tone: "warn", title: "Not checked yet" };
  if (caveats.length === 0) return { tone: "good", title: "Verified" };

  // Hidden data is the owner's choice, and changes nothing that's shown.
  if (caveats.every(({ id }) => id === "dataHidden")) return { tone: "info", title: "Verified as far as shown" };
  return { tone: "warn", title: "Not fully verified" };
}
