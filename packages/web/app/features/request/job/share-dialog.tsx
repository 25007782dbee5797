import { type Certificate, type CertificateShows, encodeCertificate } from "@quorate/sdk";
import {
  type IdentifiedProgram,
  MAX_CERTIFICATE_TITLE,
  parseCertificateTitle,
} from "@quorate/sdk/internal/certificates";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import type { Hex } from "viem";
import { useRequester } from "../../../connection/index.ts";
import { explain } from "../../../lib/explain.ts";
import { saveText } from "../../../lib/save.ts";
import { fitLink } from "../../../parts/certificate-link.ts";
import { MAX_QR_LENGTH, SharedLink } from "../../../parts/shared-link.tsx";
import { routes } from "../../../routes.ts";
import { Button, Choices, Dialog, ErrorNote, Note, TextField, Wait } from "../../../ui/index.ts";
import { adviseSharing, type SharingAdvice } from "./choose-shown.ts";
import { NoEvidenceNote } from "./no-evidence-note.tsx";
import { listCodeFiles, revealsRecipes } from "./words.ts";

const choices = [
  {
    id: "result",
    title: "Only the result",
    note: "Program and data stay private. Readers are warned that any program could have printed it.",
  },
  {
    id: "program",
    title: "Result and program",
    note: "Includes the settings and all code files. Other files stay private, so readers can't check announced rules for a table.",
  },
  { id: "everything", title: "Everything", note: "Includes your data files, so readers can fully verify it." },
] as const;

/** Mail programs and messengers cut off links above 8,000 characters. This leaves room for the app's address. */
const MAX_LINK_LENGTH = 7_800;

/** Builds a certificate as a link and a file. Nothing is published until the user sends one. */
export default function ShareDialog({
  jobId,
  jobName,
  program,
  isExample,
  onClose,
}: {
  readonly jobId: Hex;
  readonly jobName: string;
  readonly program?: IdentifiedProgram;
  readonly isExample?: boolean;
  readonly onClose: () => void;
}): ReactNode {
  const requester = useRequester();
  const { data: advice } = useQuery({
    queryKey: ["sharing advice", jobId],
    networkMode: "always",
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    async queryFn({ signal }): Promise<SharingAdvice> {
      if (program?.kind !== "ready") return { shows: "result" };
      if (isExample) return { shows: "everything" };

      // If the package is gone, making the certificate says so.
      const pkg = await requester.fetchPackage(jobId, { signal }).catch(() => undefined);
      return pkg === undefined ? { shows: "program" } : adviseSharing(program.name, pkg);
    },
  });
  const [chosen, setShows] = useState<CertificateShows>();
  const shows = chosen ?? advice?.shows;
  const options = choices.map((choice) =>
    choice.id === "everything" ? { ...choice, note: advice?.note ?? choice.note } : choice,
  );

  const [title, setTitle] = useState(jobName.length <= MAX_CERTIFICATE_TITLE ? jobName : "");
  const { data, error, refetch } = useQuery({
    queryKey: ["certify", jobId, shows],
    enabled: shows !== undefined,
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
    async queryFn({ signal }) {
      const untitled = await requester.certify(jobId, { shows: shows ?? "result", signal });
      // Measured once, since compressing large data on each keystroke would freeze the page.
      return { untitled, fitsLink: fitLink(untitled, MAX_LINK_LENGTH) !== undefined };
    },
  });
  const codeFiles = data === undefined ? [] : listCodeFiles(data.untitled);

  const renderCertificate = (): ReactNode => {
    if (error !== null) return <ErrorNote error={error} onRetry={() => void refetch()} />;

    if (data === undefined) return <Wait>Making the certificate, once the payment is final</Wait>;

    return <CertificateLink key={title} jobId={jobId} {...data} title={title.trim()} />;
  };

  return (
    <Dialog title="Share this result" isOpen onClose={onClose}>
      <p className="soft">
        Anyone with the link can read the result, see your account's address and check who agreed. You can't take it
        back.
      </p>
      <Choices label="What the link shows" value={shows} onChange={setShows} options={options} />
      {codeFiles.length < 2 ? undefined : (
        <Note tone="warn">
          <p>These files count as code, so readers get all that's in them: {codeFiles.join(", ")}.</p>
        </Note>
      )}
      {data !== undefined && revealsRecipes(data.untitled) ? (
        <Note tone="warn">
          <p>
            This also shows where the data came from, so readers can fetch it or test guesses at it. They can only check
            its origin if you show everything.
          </p>
        </Note>
      ) : undefined}
      {data !== undefined && data.untitled.evidence === undefined ? <NoEvidenceNote /> : undefined}
      <TextField label="Title (optional)" value={title} onChange={setTitle} />
      {renderCertificate()}
    </Dialog>
  );
}

function CertificateLink({
  jobId,
  untitled,
  fitsLink,
  title,
}: {
  readonly jobId: Hex;
  readonly untitled: Certificate;
  readonly fitsLink: boolean;
  readonly title: string;
}): ReactNode {
  let certificate = untitled;
  try {
    if (title !== "") certificate = { ...untitled, title: parseCertificateTitle(title) };
  } catch (error) {
    return <Note tone="warn">{explain(error).message}</Note>;
  }
  const download = (
    <Button onPress={() => saveText(`certificate-${jobId.slice(2, 10)}.json`, encodeCertificate(certificate))}>
      Download the file
    </Button>
  );
  const link = fitsLink ? fitLink(certificate, MAX_LINK_LENGTH) : undefined;
  if (link === undefined) {
    return (
      <Note>
        <p>It's too long for a link. Send the file.</p>
        {download}
      </Note>
    );
  }

  const code = fitLink(certificate, MAX_QR_LENGTH);
  const codeNote =
    "The code has no room for the proof of who agreed. To keep that for years, use the link or the file.";
  return (
    <>
      <SharedLink
        fragment={routes.certificate(link.part)}
        label="Open the certificate"
        copyLabel="Copy the link"
        {...(code && { codeLabel: "QR code of the link", codeFragment: routes.certificate(code.part) })}
        codeNote={code?.isShortened && !link.isShortened ? codeNote : undefined}
      >
        {download}
      </SharedLink>
      {link.isShortened ? (
        <p className="small soft">
          The link has no room for the proof of who agreed. To keep that for years, send the file.
        </p>
      ) : undefined}
    </>
  );
}
