import { type ReactNode, useMemo } from "react";
import { useParams } from "wouter";
import { readShared } from "../../lib/share.ts";
import { CertificateView } from "../../parts/CertificateView.tsx";
import { routes } from "../../routes.ts";
import { ButtonLink, ErrorNote, Page } from "../../ui/index.ts";

/** A result that somebody shows by a link, checked against the chain. */
export default function CertificatePage(): ReactNode {
  const { certificate: part = "" } = useParams<{ certificate?: string }>();
  const given = useMemo(() => {
    try {
      return { text: JSON.stringify(readShared(part, "a certificate")) };
    } catch (error) {
      return { error };
    }
  }, [part]);
  return (
    <Page
      title="A result to check"
      lead="Someone says several companies agreed on this result. Your browser checks it against the chain. You don't need a wallet."
    >
      {given.text === undefined ? <ErrorNote error={given.error} /> : <CertificateView key={part} text={given.text} />}
      <div className="row">
        <ButtonLink href={routes.check}>Check something else</ButtonLink>
      </div>
    </Page>
  );
}
