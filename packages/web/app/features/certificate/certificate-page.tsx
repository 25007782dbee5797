import type { ReactNode } from "react";
import { useParams } from "wouter";
import { CertificateView } from "../../parts/certificate-view.tsx";
import { routes } from "../../routes.ts";
import { ButtonLink, Page } from "../../ui/index.ts";

/** Checks the certificate in a link. */
export default function CertificatePage(): ReactNode {
  const { certificate: part = "" } = useParams<{ certificate?: string }>();
  return (
    <Page width="narrow" title="Check a certificate">
      <CertificateView key={part} text={routes.certificate(part)} />
      <div className="row">
        <ButtonLink href={routes.check}>Check something else</ButtonLink>
      </div>
    </Page>
  );
}
