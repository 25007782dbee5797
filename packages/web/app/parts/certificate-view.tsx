import { readDataNote, utf8 } from "@quorate/core/internal";
import { type Certificate, type CheckedCertificate, checkCertificate, parseCertificate } from "@quorate/sdk";
import type { CheckCertificateOptions } from "@quorate/sdk/certificates";
import type { LinkAnnouncement } from "@quorate/sdk/internal/links";
import type { RelayClient } from "@quorate/wire/internal";
import { lazy, type ReactNode, Suspense, useMemo, useState } from "react";
import { isAddressEqual, sha256 } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { networkKey, useSession } from "../connection/index.ts";
import { readSeenAt } from "../data/links.ts";
import { toAppUrl } from "../lib/share.ts";
import { routes } from "../routes.ts";
import { Button, ButtonLink, Disclosure, Moment, Note } from "../ui/index.ts";
import type { Requirements } from "./announcement-form.tsx";
import { fitLink, isCertificateLink } from "./certificate-link.ts";
import { CertificateVerdict } from "./certificate-verdict.tsx";
import { CheckedView } from "./checked-view.tsx";
import { NamesakeWarning } from "./namesake-warning.tsx";
import { MAX_QR_LENGTH } from "./shared-link.tsx";
import type { TakenLink } from "./take-link.ts";

const AnnouncementForm = lazy(() => import("./announcement-form.tsx"));

/** A verdict, and the link that it was checked under, if any. */
type Compared = CheckedCertificate & { readonly announcement?: LinkAnnouncement };

/** A certificate by itself. Its reader can compare it with a link, or with rules announced as text or as a hash. */
export function CertificateView({ text }: { readonly text: string }): ReactNode {
  const { networks, network: selected, relays } = useSession();
  const [announced, setAnnounced] = useState<Requirements>();
  // Undefined until the form is first opened. After that, it keeps what was typed.
  const [isComparing, setComparing] = useState<boolean>();
  const [job, setJob] = useState({ hasNote: false, isDraw: false });

  const given = useMemo(() => tryParse(text), [text]);
  const shown = typeof given === "string" ? undefined : given.package;
  const isLink = isCertificateLink(text);
  const code = useMemo(
    () => (isLink && typeof given !== "string" ? fitLink(given, MAX_QR_LENGTH) : undefined),
    [isLink, given],
  );
  const required = useMemo(
    () =>
      JSON.stringify({
        ...announced,
        link: announced?.link && sha256(utf8(announced.link.text)),
        table: announced?.table && sha256(announced.table),
      }),
    [announced],
  );

  const network = findNetwork(given, networks.all) ?? selected;
  const check = (options: CheckCertificateOptions): Promise<Compared> => {
    if (announced?.link === undefined) return compare(given, announced, options);

    const isSelected = networkKey(network) === networkKey(selected);
    return compareWithLink(given, announced.link, announced, {
      ...options,
      relays: isSelected ? relays : network.relays,
    });
  };

  const openForm = ({ package: pkg, draw }: CheckedCertificate): void => {
    setJob({ hasNote: pkg !== undefined && readDataNote(pkg) !== undefined, isDraw: draw !== undefined });
    setComparing(true);
  };
  const changeButton = announced !== undefined && (
    <Button isSmall onPress={() => setComparing(true)}>
      Change the comparison
    </Button>
  );

  const renderVerdict = (checked: Compared, retryButton: ReactNode): ReactNode => {
    const { verdict, sentence, certificate, announcement } = checked;
    if (certificate === undefined && isLink) {
      return (
        <Note tone="warn">
          <p>This link can't be read. It was probably cut off. Ask the sender for the whole link, or for the file.</p>
          <Disclosure title="Details">{sentence}</Disclosure>
        </Note>
      );
    }

    const canCompare = verdict === "accepted" && announced === undefined;
    return (
      <CertificateVerdict
        checked={checked}
        hasTable={announced?.table !== undefined}
        isLink={announcement !== undefined}
        focusKey={announced}
      >
        {announcement && <NamesakeWarning announcement={announcement} />}
        {announced !== undefined && verdict === "accepted" && <Comparison checked={checked} announced={announced} />}
        {retryButton}
        {canCompare && (
          <Button isSmall onPress={() => openForm(checked)}>
            Compare with the announcement
          </Button>
        )}
        {announced !== undefined && (
          <div className="row">
            {announced.link && (
              <ButtonLink isSmall href={announced.link.route}>
                Open the link
              </ButtonLink>
            )}
            {changeButton}
          </div>
        )}
      </CertificateVerdict>
    );
  };

  return (
    <>
      <CheckedView
        network={network}
        check={check}
        required={required}
        link={code && toAppUrl(routes.certificate(code.part))}
        renderVerdict={renderVerdict}
        errorAction={changeButton}
      />
      <Suspense>
        {isComparing !== undefined && (
          <AnnouncementForm
            isOpen={isComparing}
            hasData={shown !== undefined && !("parts" in shown)}
            hasNote={job.hasNote}
            isDrawJob={job.isDraw}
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
  if (announced.link !== undefined) return undefined;

  const lockedAt = checked.draw?.committedAt;
  if (lockedAt !== undefined && isSeenLate(checked, announced)) {
    return (
      <p>
        The list was locked on <Moment at={lockedAt} />, before you saw the announcement. That says nothing against the
        organizer. Compare that time with the date of their post.
      </p>
    );
  }

  const isGood = checked.isVerified && announced.rules !== undefined;
  return isGood && <p>It follows the announcement that you entered.</p>;
}

/** A reader who came late learns as much as one who gives no time. */
async function compare(
  given: Certificate | string,
  announced: Requirements | undefined,
  options: CheckCertificateOptions,
): Promise<CheckedCertificate> {
  const check = ({ link: _link, ...required }: Requirements): Promise<CheckedCertificate> =>
    checkCertificate(given, { ...options, accepts: { ...required, ...options.accepts } });

  const checked = await check({ ...announced, notBefore: undefined });
  return announced?.notBefore === undefined || isSeenLate(checked, announced) ? checked : await check(announced);
}

async function compareWithLink(
  certificate: Certificate | string,
  { text, hash }: TakenLink,
  { notBefore, table, encoding }: Requirements,
  options: CheckCertificateOptions & { readonly relays: RelayClient | readonly string[] },
): Promise<Compared> {
  const [{ checkLink }, seenAt] = await Promise.all([import("@quorate/sdk/internal/links"), readSeenAt(hash)]);
  const accepts = { ...options.accepts, table, encoding };
  const { link, results } = await checkLink(text, { ...options, accepts, certificate, notBefore, seenAt });
  return { ...(results[0] as CheckedCertificate), announcement: link.announcement };
}

function isSeenLate({ draw }: CheckedCertificate, { notBefore }: Requirements): boolean {
  return draw?.committedAt !== undefined && draw.committedAt < Number(notBefore);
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
