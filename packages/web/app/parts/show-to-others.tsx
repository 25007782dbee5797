import type { Hex } from "@quorate/core";
import { type CertificateShows, certificateLinkPart, encodeCertificate, identifyProgram } from "@quorate/sdk";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useRequester } from "../connection/index.ts";
import { saveText } from "../lib/save.ts";
import { addressOf } from "../lib/share.ts";
import { routes } from "../routes.ts";
import { Button, Choices, Disclosure, ErrorNote, Note, TextField, Wait } from "../ui/index.ts";
import { SharedLink } from "./shared-link.tsx";

const QrCode = lazy(() => import("./qr-code.tsx"));

const choices = [
  {
    id: "result",
    title: "The result alone",
    note: "Program and data stay secret. Others are warned that any program could have printed it.",
  },
  { id: "program", title: "The program too", note: "Others can read how it was computed. The data stays secret." },
  { id: "everything", title: "Everything", note: "Result, program and data. Others can run it again." },
] as const;

/** Longer links are cut off by mail programs and messengers. */
const LONGEST_LINK = 8_000;
/** Phones read no denser code from a screen or from paper. */
const LONGEST_CODE = 1_850;

type State =
  | { readonly kind: "idle" | "making" }
  | { readonly kind: "failed"; readonly error: unknown }
  | { readonly kind: "made"; readonly text: string; readonly part: string };

/** Makes a certificate of a result: a link where it fits into one, and a file. */
export function ShowToOthers({ jobId }: { readonly jobId: Hex }): ReactNode {
  const requester = useRequester();
  const [isOpened, setOpened] = useState(false);
  // A ready program is no secret, and without it a check can't tell its result from a made-up one.
  const proposed = useQuery({
    queryKey: ["proposed certificate", jobId],
    enabled: isOpened,
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async ({ signal }): Promise<CertificateShows> =>
      identifyProgram(await requester.fetchPackage(jobId, { signal })).kind === "ready" ? "program" : "result",
  });
  const [chosen, setShows] = useState<CertificateShows>();
  const shows = chosen ?? proposed.data ?? "result";
  const isProposing = chosen === undefined && proposed.isFetching;
  const [title, setTitle] = useState("");
  const [state, setState] = useState<State>({ kind: "idle" });
  const make = async (): Promise<void> => {
    // A late proposal mustn't change what the form says of a link that is made.
    setShows(shows);
    setState({ kind: "making" });
    try {
      const certificate = await requester.certify(jobId, { shows, title: title.trim() || undefined });
      setState({ kind: "made", text: encodeCertificate(certificate), part: certificateLinkPart(certificate) });
    } catch (error) {
      setState({ kind: "failed", error });
    }
  };
  const save = (text: string): void => saveText(`certificate-${jobId.slice(2, 10)}.json`, text);
  return (
    <Disclosure title="Show this result to others" onOpen={() => setOpened(true)}>
      <div className="stack">
        <p className="soft">
          Whoever gets the link can check that the providers agreed on this result, without a wallet. You can't take it
          back.
        </p>
        <Choices
          label="What others see"
          value={shows}
          onChange={(next) => {
            setShows(next);
            setState({ kind: "idle" });
          }}
          options={choices}
        />
        <TextField
          label="Title (optional)"
          hint="What the result is about. Others see it as your own words."
          value={title}
          onChange={(next) => {
            setTitle(next);
            setState({ kind: "idle" });
          }}
        />
        {state.kind === "made" ? (
          state.part.length > LONGEST_LINK ? (
            <Note>
              <p>It's too long for a link. Send the file.</p>
              <Button isSmall onPress={() => save(state.text)}>
                Download the certificate
              </Button>
            </Note>
          ) : (
            <>
              <SharedLink
                fragment={routes.certificate(state.part)}
                label="Open the certificate"
                copyLabel="Copy the link"
              >
                <Button onPress={() => save(state.text)}>Download it as a file</Button>
              </SharedLink>
              {state.part.length > LONGEST_CODE ? undefined : (
                <Suspense fallback={<Wait>Drawing the code</Wait>}>
                  <QrCode text={addressOf(routes.certificate(state.part))} label="QR code of the link" />
                </Suspense>
              )}
            </>
          )
        ) : (
          <div className="row">
            <Button isDisabled={state.kind === "making" || isProposing} onPress={() => void make()}>
              Make a link
            </Button>
            {state.kind === "making" ? <Wait>Making the certificate</Wait> : undefined}
          </div>
        )}
        {state.kind === "failed" ? <ErrorNote error={state.error} /> : undefined}
      </div>
    </Disclosure>
  );
}
