import { isLocalChain } from "@quorate/chain";
import { FatalError, isQuorateError, type Package } from "@quorate/core";
import { markTypedSeed, parseSeedSource, readDrawSource, TYPED_SEED } from "@quorate/programs/internal";
import { engines } from "@quorate/sandbox/internal";
import type { DrawProgress } from "@quorate/sdk/internal/draws";
import { getLinkDraw } from "@quorate/sdk/internal/links";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { useJobClient, useSession } from "../../connection/index.ts";
import { settingTitle } from "../../parts/program-words.ts";
import { WalletButtons } from "../../shell/connect.tsx";
import { Button, Disclosure, ErrorNote, Note, TextField, Wait } from "../../ui/index.ts";
import { buildParts } from "./build-parts.ts";
import type { DraftFiles } from "./draft.ts";
import { settingsOfDraw, settingsOfList } from "./fixed-list.ts";
import { CreateLink } from "./link/link-step.tsx";
import { LinkWarnings } from "./link/payment-notes.tsx";
import type { LinkPlan } from "./link/use-link-plan.ts";
import { StepCard } from "./step-card.tsx";
import type { Prepared } from "./table/prepare.ts";
import type { Terms } from "./terms/use-terms.ts";
import type { StoredDraft } from "./use-draft.ts";
import type { Ready } from "./use-ready.ts";

/** The seed of a draw: from a beacon once the list is locked, or typed. */
export function LaterNumber({
  stored,
  ready,
  terms,
  linked,
  prepared: { files, shown },
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly terms: Terms | undefined;
  readonly linked: LinkPlan | undefined;
  readonly prepared: Prepared;
}): ReactNode {
  const { program, later, isTrial, isFixed } = ready;
  const { jobs, network } = useSession();
  const client = useJobClient();
  const { drawName = "" } = stored.draft;
  const list = files?.data[0]?.bytes;
  const isLocal = isLocalChain(network.chainId);
  const [progress, setProgress] = useState<DrawProgress>();
  const stopper = useRef<AbortController>(undefined);
  useEffect(() => () => stopper.current?.abort(), []);
  const nameOf = (kind: "number" | "source"): string =>
    program.options.find(({ comesLater }) => comesLater === kind)?.name ?? kind;
  const drawing = useMutation({
    mutationFn: async ({ given, ...options }: { readonly given: DraftFiles; readonly nothingIsPending?: boolean }) => {
      stopper.current = new AbortController();
      setProgress(undefined);
      const parts = buildParts({ ...stored.draft, later: undefined }, given, engines);
      const [fixed] = given.data;
      if (parts.problems !== undefined || fixed === undefined || terms === undefined)
        throw new FatalError("FORM_INCOMPLETE", "Finish the settings above first.");
      if (terms.options === undefined)
        throw new FatalError("FORM_INCOMPLETE", "Correct the marked fields under Advanced to see the price.");

      await linked?.confirm();
      // After a reload, only the same name finds this draw again.
      await stored.flush();

      const { getDrawSettings, lockDraw, PLACEHOLDERS } = await import("./workflow.ts");
      const draw = {
        ...getDrawSettings(network),
        name: drawName.trim() === "" ? undefined : drawName,
        // The page promises drand, so no block may stand in for it.
        seedFrom: isLocal ? undefined : ("beacon" as const),
        ...(linked?.opened && getLinkDraw(linked.opened.announcement)),
        onProgress: setProgress,
        ...options,
      };
      const standIns = { [nameOf("number")]: PLACEHOLDERS.number, [nameOf("source")]: PLACEHOLDERS.source };
      const job = { package: withSettings(parts, standIns), options: terms.options, draw };
      const call = { signal: stopper.current.signal, opensNow: false };
      const { seed, source } = await lockDraw(client, job, call);

      const settings = { [nameOf("number")]: seed, [nameOf("source")]: source };
      stored.change({ later: settingsOfDraw(fixed.bytes, settings, parts.manifest.args) });
      linked?.retry();
    },
  });
  const lock = (options: { readonly nothingIsPending?: boolean } = {}): void => {
    if (files !== undefined) drawing.mutate({ given: files, ...options });
  };

  const renderSource = (): ReactNode => {
    if (isFixed)
      return (
        <Note tone="good">
          <Decided from={later[nameOf("source")] ?? ""} />
          <p>The list and the settings can't change any more.</p>
          {jobs.wallet === undefined ? undefined : (
            <Button isSmall kind="quiet" isDisabled={drawing.isPending} onPress={() => lock()}>
              Read the number again
            </Button>
          )}
        </Note>
      );

    const renderAction = (): ReactNode => {
      if (drawing.isPending) return <Waiting progress={progress} />;

      if (jobs.wallet === undefined && linked !== undefined) return <WalletButtons isCompact />;

      const isReady = jobs.wallet !== undefined && terms !== undefined && list !== undefined;
      return (
        <Button
          kind={linked === undefined ? "secondary" : "primary"}
          isDisabled={!isReady || linked?.obstacle !== undefined}
          onPress={() => lock()}
        >
          Lock the list and draw
        </Button>
      );
    };

    if (isTrial)
      return (
        <>
          {linked === undefined && (
            <StepCard title="1. Announce the draw">
              <p className="soft small">
                You get one link, which shows the rules now and the winners later. It names your account, and shows that
                you had only one try. Without it, readers can't fully verify the draw.
              </p>
              <CreateLink stored={stored} ready={ready} shown={shown} isDisabled={drawing.isPending} />
            </StepCard>
          )}
          <StepCard title="2. Lock the list" step="lock">
            <p className="soft small">
              {isLocal && network.beaconRelays === undefined
                ? "A test beacon then picks the winners. Anybody can predict it, and the certificate says so. On a real chain, the number comes from drand, a public source."
                : "Ten minutes later, a number from drand picks the winners. Many organizations run drand together, so you can't choose it."}
            </p>
            {linked && <LinkWarnings linked={linked} />}
            {renderAction()}
          </StepCard>
        </>
      );

    return (
      <Note>
        <p>
          <strong>The random number was typed.</strong> Nothing checks where it comes from, so the certificate will say
          that you could have chosen the winners.
        </p>
        <Button isSmall onPress={() => stored.change({ later: undefined })}>
          Use a number that others can check
        </Button>
      </Note>
    );
  };

  return (
    <div className="stack" data-step="draw">
      {renderSource()}
      {drawing.error === null ? undefined : (
        <ErrorNote error={drawing.error}>
          {isQuorateError(drawing.error, "TRANSACTION_UNKNOWN") ? (
            <Button isSmall onPress={() => lock({ nothingIsPending: true })}>
              My wallet shows nothing pending: send again
            </Button>
          ) : undefined}
        </ErrorNote>
      )}
      {isFixed || drawing.isPending || list === undefined || linked !== undefined ? undefined : (
        <Disclosure title="Type the number yourself">
          <div className="stack">
            <p className="soft">
              Before anybody can know the number, tell people the list and where the number will come from. Nothing else
              shows them that you didn't choose it.
            </p>
            <div className="grid-2">
              {program.options
                .filter(({ comesLater }) => comesLater !== undefined)
                .map(({ name, about }) => (
                  <TextField
                    key={name}
                    label={settingTitle(program.name, name)}
                    hint={about}
                    value={(later[name] ?? "").replace(TYPED_SEED, "")}
                    onChange={(value) =>
                      stored.change({
                        later: settingsOfList(list, markTypedSeed(program, { ...later, [name]: value })),
                      })
                    }
                  />
                ))}
            </div>
          </div>
        </Disclosure>
      )}
    </div>
  );
}

function withSettings({ manifest, files }: Package, settings: Readonly<Record<string, string>>): Package {
  const others = manifest.args.filter((arg) => !Object.hasOwn(settings, arg.split("=")[0] ?? ""));
  const args = [...others, ...Object.entries(settings).map((setting) => setting.join("="))];
  return { manifest: { ...manifest, args }, files };
}

function Waiting({ progress }: { readonly progress: DrawProgress | undefined }): ReactNode {
  if (progress === undefined || progress.step === "deployed") return <Wait>Locking the list</Wait>;
  const minutes = progress.step === "waiting" ? Math.round(progress.secondsLeft / 60) : 0;
  return (
    <>
      {minutes > 1 ? (
        <Wait>The list is locked. The number comes in about {minutes} minutes</Wait>
      ) : (
        <Wait>The list is locked. Waiting for the random number</Wait>
      )}
      <p className="soft small">
        You can close this page. Come back and press the same button, and the same number decides.
      </p>
    </>
  );
}

/** Where the seed of a locked draw came from. */
function Decided({ from }: { readonly from: string }): ReactNode {
  const source = parseSeedSource(from) ?? readDrawSource(from);
  if (source === undefined) return undefined;
  const name = "id" in source && "name" in source.id ? source.id.name : undefined;

  const renderDecision = (): ReactNode => {
    if ("block" in source)
      return (
        <p>
          <strong>Block {source.block.toString()} decided.</strong> Your list was locked before it, but whoever made
          that block could have chosen the number.
        </p>
      );

    if (source.beacon === "drand quicknet")
      return (
        <p>
          <strong>Round {source.round} of drand decided.</strong> Your list was locked before it, and this browser
          checked its signature.
        </p>
      );

    return (
      <p>
        <strong>Round {source.round} of the test beacon decided.</strong> Your list was locked before it, and this
        browser checked its signature.
      </p>
    );
  };

  return (
    <>
      {renderDecision()}
      {name === undefined ? (
        <p>The draw has no announced name, so the certificate will say that other tries can't be ruled out.</p>
      ) : (
        <p>Your account has used the name “{name}”, and can't draw under it again.</p>
      )}
    </>
  );
}
