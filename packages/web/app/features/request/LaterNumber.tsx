import { FatalError, isQuorateError } from "@quorate/core";
import { readDrawSource } from "@quorate/programs";
import { engines } from "@quorate/sandbox";
import { fixDraw, fixedDrawOf, readDraw } from "@quorate/sdk";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useEffect, useRef } from "react";
import { useSession } from "../../connection/index.ts";
import { Connect } from "../../shell/Connect.tsx";
import { Button, Disclosure, ErrorNote, Hash, Note, TextField, Wait } from "../../ui/index.ts";
import { buildParts, type DraftFiles } from "./draft.ts";
import { settingsOfDraw, settingsOfList } from "./fixedList.ts";
import type { Prepared } from "./table/prepare.ts";
import type { StoredDraft } from "./useDraft.ts";
import type { Ready } from "./useReady.ts";

/** The number of a draw, which nobody may know before the list is fixed. */
export function LaterNumber({
  stored,
  ready: { program, later, isTrial, isFixed },
  prepared: { files },
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly prepared: Prepared;
}): ReactNode {
  const { jobs, account, network } = useSession();
  const list = files?.data[0]?.bytes;
  const stopper = useRef<AbortController>(undefined);
  useEffect(() => () => stopper.current?.abort(), []);
  const nameOf = (kind: "number" | "source"): string =>
    program.options.find(({ comesLater }) => comesLater === kind)?.name ?? kind;
  const drawing = useMutation({
    mutationFn: async ({ given, ...options }: { readonly given: DraftFiles; readonly nothingIsPending?: boolean }) => {
      stopper.current = new AbortController();
      const { signal } = stopper.current;
      const parts = buildParts({ ...stored.draft, later: undefined }, given, engines);
      const [fixed] = given.data;
      if (parts.problems !== undefined || fixed === undefined)
        throw new FatalError("FORM_INCOMPLETE", "Finish the settings above first.");
      const draw = fixedDrawOf(parts, [nameOf("number"), nameOf("source")]);
      const { note } = await fixDraw(jobs, { draw, signal, ...options });
      const { number, source } = await readDraw(jobs, { note, signal, confirmations: network.confirmations });
      const settings = { [nameOf("number")]: number, [nameOf("source")]: source };
      stored.change({ later: settingsOfDraw(fixed.bytes, settings, parts.manifest.args) });
    },
  });
  if (files === undefined || list === undefined) return undefined;
  const source = readDrawSource(later[nameOf("source")] ?? "");
  return (
    <div className="stack">
      {!isTrial ? (
        <Note tone={isFixed ? "good" : "info"}>
          {isFixed && source !== undefined ? (
            <>
              <p>
                <strong>Block {source.block.toString()} decided.</strong> Your list and the settings were locked before
                anyone could know it: <Hash value={source.note} label="transaction" />
              </p>
              <p>They can't change any more. For another draw, bring another list.</p>
              {jobs.wallet === undefined ? undefined : (
                <Button
                  isSmall
                  kind="quiet"
                  isDisabled={drawing.isPending}
                  onPress={() => drawing.mutate({ given: files })}
                >
                  Read the number from the chain again
                </Button>
              )}
            </>
          ) : (
            <p>The number that decides is from {later[nameOf("source")]}.</p>
          )}
        </Note>
      ) : (
        <Note>
          <p>
            <strong>Who chooses the winners? Nobody.</strong> First your list and the settings are locked in on the
            chain. Then a later block decides, which nobody can know yet. One list is drawn once, and everybody can see
            there how many lists you locked.
          </p>
          {drawing.isPending ? (
            <Wait>Locking the list, then waiting for the block that decides</Wait>
          ) : account === undefined ? (
            <Connect />
          ) : account.isContract === true ? (
            <p>Connect an ordinary account for this. The chain doesn't show who wrote for a contract account.</p>
          ) : (
            <Button isSmall isDisabled={jobs.wallet === undefined} onPress={() => drawing.mutate({ given: files })}>
              Lock the list and draw
            </Button>
          )}
        </Note>
      )}
      {drawing.error === null ? undefined : (
        <ErrorNote error={drawing.error}>
          {isQuorateError(drawing.error, "TRANSACTION_UNKNOWN") ? (
            <Button isSmall onPress={() => drawing.mutate({ given: files, nothingIsPending: true })}>
              My wallet shows nothing pending: send again
            </Button>
          ) : undefined}
        </ErrorNote>
      )}
      {isFixed ? undefined : (
        <Disclosure title="Use a number from somewhere else">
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
                    label={name}
                    hint={about}
                    value={later[name] ?? ""}
                    onChange={(value) => stored.change({ later: settingsOfList(list, { ...later, [name]: value }) })}
                  />
                ))}
            </div>
          </div>
        </Disclosure>
      )}
    </div>
  );
}
