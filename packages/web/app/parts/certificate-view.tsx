import { readDataNote } from "@quorate/core/internal";
import { type Certificate, type CheckedCertificate, checkCertificate, parseCertificate } from "@quorate/sdk";
import type { CheckCertificateOptions } from "@quorate/sdk/certificates";
import { lazy, type ReactNode, Suspense, useMemo, useState } from "react";
import { isAddressEqual, sha256 } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { useSession } from "../connection/index.ts";
import { toAppUrl } from "../lib/share.ts";
import { routes } from "../routes.ts";
import { Button, Disclosure, Moment, Note } from "../ui/index.ts";
import type { Requirements } from "./announcement-form.tsx";
import { fitLink } from "./certificate-link.ts";
import { CertificateVerdict } from "./certificate-verdict.tsx";
import { CheckedView } from "./checked-view.tsx";
import { MAX_QR_LENGTH } from "./shared-link.tsx";

const AnnouncementForm = lazy(() => import("./announcement-form.tsx"));

/** A certificate by itself. Its reader can compare it with rules that were announced as text or as a hash. */
export function CertificateView({ text }: { readonly text: string }): ReactNode {
  const { networks, network: selected } = useSession();
  const [announced, setAnnounced] = useState<Requirements>();
  // Undefined until the form is first opened. After that, it keeps what was typed.
  const [isComparing, setComparing] = useState<boolean>();
  const [hasNote, setHasNote] = useState(false);

  const given = useMemo(() => tryParse(text), [text]);
  const shown = typeof given === "string" ? undefined : given.package;
  const isLink = /^\S*#\/certificate\/\S*$/.test(text.trim());
  const code = useMemo(
    () => (isLink && typeof given !== "string" ? fitLink(given, MAX_QR_LENGTH) : undefined),
    [isLink, given],
  );
  const required = useMemo(
    () => JSON.stringify({ ...announced, table: announced?.table && sha256(announced.table) }),
    [announced],
  );

  const openForm = ({ package: pkg }: CheckedCertificate): void => {
    setHasNote(pkg !== undefined && readDataNote(pkg) !== undefined);
    setComparing(true);
  };

  const renderVerdict = (checked: CheckedCertificate, retryButton: ReactNode): ReactNode => {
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
    return (
      <CertificateVerdict
        checked={checked}
        hasTable={announced?.table !== undefined}
        isAnyAccount={namesNoAccount(checked, announced)}
        focusKey={announced}
      >
        {announced !== undefined && verdict === "accepted" && <Comparison checked={checked} announced={announced} />}
        {retryButton}
        {canCompare && (
          <Button isSmall onPress={() => openForm(checked)}>
            {announced === undefined ? "Compare with the announcement" : "Change the comparison"}
          </Button>
        )}
      </CertificateVerdict>
    );
  };

  return (
    <>
      <CheckedView
        network={findNetwork(given, networks.all) ?? selected}
        check={(options) => compare(given, announced, options)}
        required={required}
        link={code && toAppUrl(routes.certificate(code.part))}
        renderVerdict={renderVerdict}
      />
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

/** What the reader's comparison adds to an accepted verdict. */
function Comparison({
  checked,
  announced,
}: {
  readonly checked: CheckedCertificate;
  readonly announced: Requirements;
}): ReactNode {
  const lockedAt = checked.draw?.committedAt;
  if (lockedAt !== undefined && isSeenLate(checked, announced)) {
    return (
      <p>
        The list was locked on <Moment at={lockedAt} />, before you saw the announcement. That says nothing against the
        organizer. Compare that time with the date of their post.
      </p>
    );
  }

  if (namesNoAccount(checked, announced)) {
    return (
      <p>
        It follows the rules that you entered, but they name no account, so anyone could have run this job. It's by{" "}
        <code>{checked.certificate?.request.requester}</code>.
      </p>
    );
  }

  const isGood = checked.caveats.length === 0 && announced.rules !== undefined;
  return isGood && <p>It follows the announcement that you entered.</p>;
}

/** A reader who came late learns as much as one who gives no time. */
async function compare(
  given: Certificate | string,
  announced: Requirements | undefined,
  options: CheckCertificateOptions,
): Promise<CheckedCertificate> {
  const check = (required: Requirements | undefined): Promise<CheckedCertificate> =>
    checkCertificate(given, { ...options, accepts: { ...required, ...options.accepts } });

  const checked = await check({ ...announced, notBefore: undefined });
  return announced?.notBefore === undefined || isSeenLate(checked, announced) ? checked : await check(announced);
}

function isSeenLate({ draw }: CheckedCertificate, { notBefore }: Requirements): boolean {
  return draw?.committedAt !== undefined && draw.committedAt < Number(notBefore);
}

/** Only the rules hash of a named draw covers an account. Any other draw has a caveat about that. */
function namesNoAccount({ draw }: CheckedCertificate, announced: Requirements | undefined): boolean {
  return announced?.rules !== undefined && announced.requester === undefined && draw === undefined;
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
