import { decodeText, withoutSpaces } from "@quorate/core/internal";
import { parseTrustPolicy, planReplication, type TrustPolicy } from "@quorate/sdk/internal/steps";
import { type ReactNode, useMemo, useState } from "react";
import { isAddress } from "viem";
import { AddressName, trustToJson, useNames, useSession, useTrust } from "../../connection/index.ts";
import { shortHex } from "../../lib/format.ts";
import { saveText } from "../../lib/save.ts";
import { readShared } from "../../lib/share.ts";
import { useTask } from "../../lib/use-task.ts";
import { ProviderRecord } from "../../parts/provider-record.tsx";
import { useProviders } from "../../parts/use-providers.ts";
import {
  Button,
  Card,
  Checkbox,
  Dialog,
  Disclosure,
  ErrorNote,
  FileDrop,
  Note,
  Page,
  Select,
  TextField,
  Wait,
} from "../../ui/index.ts";
import { describePlan, describePolicy, emptyEntry, parseDraft, type TrustDraft, toDraft } from "./draft.ts";
import styles from "./trust.module.css";
import { useLeaveGuard } from "./use-leave-guard.ts";

/** The editor of the visitor's trust policy. */
export default function TrustPage(): ReactNode {
  const { isLoaded, policy } = useTrust();

  return (
    <Page
      width="narrow"
      title="Who you trust"
      lead="Every provider in your job can read its data. Choose which ones may."
    >
      {isLoaded ? <Editor key={JSON.stringify(trustToJson(policy))} policy={policy} /> : <Wait>Reading your list</Wait>}
    </Page>
  );
}

function Editor({ policy }: { readonly policy: TrustPolicy }): ReactNode {
  const { save, history } = useTrust();
  const { tokens } = useSession().network;
  const before = useMemo(() => toDraft(policy, tokens), [policy, tokens]);
  const [draft, setDraft] = useState<TrustDraft>(before);
  const { error, run } = useTask();
  const change = (changes: Partial<TrustDraft>): void => setDraft({ ...draft, ...changes });
  const judged = parseDraft(draft, policy);
  const isChanged = JSON.stringify(draft) !== JSON.stringify(before);
  const seatsNobody = judged.policy?.accept === "allow-list" && judged.policy.allow.length === 0;
  const plan = judged.policy === undefined || seatsNobody ? undefined : planReplication(history, judged.policy);
  const guard = useLeaveGuard(isChanged);
  const store = (next: unknown): void => void run(() => save(next));
  const saveAndLeave = async (): Promise<void> => {
    await save(judged.policy);
    guard.leave();
  };

  const describeSaving = () => {
    if (judged.policy === undefined) return "Fix the problem above first.";
    if (isChanged) return "Not saved yet.";
    return "Saved in this browser.";
  };

  return (
    <>
      {judged.policy === undefined ? (
        <Note tone="bad">
          <p>{judged.error}</p>
        </Note>
      ) : (
        <Note>
          <p>{describePolicy(judged.policy)}</p>
        </Note>
      )}
      <Select
        label="Who may run your jobs"
        value={draft.accept}
        onChange={(accept) => change({ accept })}
        options={[
          {
            id: "allow-list",
            label: "My list only",
            note: "The safe choice: you know everybody who reads your data.",
          },
          {
            id: "history",
            label: "Also good track records",
            note: "Strangers that have agreed with providers you know.",
          },
          {
            id: "anyone",
            label: "Anyone",
            note: "For data that may be public. One person could be behind every provider.",
          },
        ]}
      />
      <AllowList draft={draft} onChange={change} />
      <DenyList draft={draft} onChange={change} />
      <Disclosure title="Advanced" isOpenAtFirst={before.limits.some(({ highestPrice }) => highestPrice !== "")}>
        <div className="stack-wide">
          <Numbers draft={draft} onChange={change} />
          {plan === undefined ? undefined : <p className="soft">{describePlan(plan)}</p>}
          <Files policy={policy} onImport={store} />
        </div>
      </Disclosure>
      <div className={styles.bar} data-changed={isChanged}>
        <div className="row">
          <Button
            kind="primary"
            isDisabled={!isChanged || judged.policy === undefined}
            onPress={() => store(judged.policy)}
          >
            Save
          </Button>
          <Button isDisabled={!isChanged} onPress={() => setDraft(before)}>
            Undo changes
          </Button>
          <span className="soft small" role="status">
            {describeSaving()}
          </span>
        </div>
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
      <Dialog title="Save your changes?" isOpen={guard.isAsking} onClose={guard.stay}>
        <p>{judged.error ?? "Until you save them, your jobs go by your previous settings."}</p>
        {error ? <ErrorNote error={error} /> : undefined}
        <div className="row">
          <Button kind="primary" isDisabled={judged.policy === undefined} onPress={() => void run(saveAndLeave)}>
            Save and leave
          </Button>
          <Button onPress={guard.leave}>Leave without saving</Button>
        </div>
      </Dialog>
    </>
  );
}

type Part = { readonly draft: TrustDraft; readonly onChange: (changes: Partial<TrustDraft>) => void };

/** A row of either list. Its fields are folded away unless it's new. */
function Entry({
  provider,
  name,
  onRemove,
  children,
}: {
  readonly provider: string;
  readonly name?: string;
  readonly onRemove: () => void;
  readonly children: ReactNode;
}): ReactNode {
  const getName = useNames();
  const address = withoutSpaces(provider);
  const isValid = isAddress(address, { strict: false });
  const title = isValid
    ? [name || getName(address).name, shortHex(address)].filter(Boolean).join(" · ")
    : "New provider";
  return (
    <div className={styles.entry}>
      <Disclosure title={title} isOpenAtFirst={!isValid}>
        <div className="stack">{children}</div>
      </Disclosure>
      <Button kind="quiet" isSmall aria-label={`Remove ${title}`} onPress={onRemove}>
        Remove
      </Button>
    </div>
  );
}

function AllowList({ draft, onChange }: Part): ReactNode {
  const { online } = useProviders();
  const { allow, deny } = draft;
  const listed = new Set([...allow, ...deny].map(({ provider }) => withoutSpaces(provider).toLowerCase()));
  const suggested = online.filter(({ profile }) => !listed.has(profile.provider.toLowerCase()));
  const set = (index: number, entry: Partial<TrustDraft["allow"][number]>): void =>
    onChange({ allow: allow.map((old, at) => (at === index ? { ...old, ...entry } : old)) });
  return (
    <Card isPlain title="Trusted providers">
      <div className="stack">
        {allow.length === 0 ? <p className="soft">Your list is empty.</p> : undefined}
        {allow.map(({ provider, organization, agents, note }, index) => (
          <Entry
            // biome-ignore lint/suspicious/noArrayIndexKey: entries have no other identity while they are typed
            key={index}
            provider={provider}
            name={organization}
            onRemove={() => onChange({ allow: allow.toSpliced(index, 1) })}
          >
            <TextField label="Account" value={provider} onChange={(provider) => set(index, { provider })} />
            <TextField label="Name" value={organization} onChange={(organization) => set(index, { organization })} />
            <TextField
              label="Keys that sign for it"
              value={agents}
              onChange={(agents) => set(index, { agents })}
              placeholder="As authorized on chain"
            />
            <TextField label="Note" value={note} onChange={(note) => set(index, { note })} />
          </Entry>
        ))}
        <div>
          <Button isSmall onPress={() => onChange({ allow: [...allow, emptyEntry] })}>
            Add a provider
          </Button>
        </div>
        {suggested.length === 0 ? undefined : (
          <section className="stack-tight" aria-label="Online and not on your list">
            <h3>Online and not on your list</h3>
            <ul className="stack-tight">
              {suggested.map(({ profile }) => (
                <li key={profile.provider} className="row-apart">
                  <span className="row">
                    <AddressName address={profile.provider} />
                    <ProviderRecord provider={profile.provider} />
                  </span>
                  <Button
                    isSmall
                    aria-label={`Add ${profile.body.name}`}
                    onPress={() =>
                      onChange({
                        allow: [
                          ...allow,
                          { ...emptyEntry, provider: profile.provider, organization: profile.body.name },
                        ],
                      })
                    }
                  >
                    Add
                  </Button>
                </li>
              ))}
            </ul>
            <p className="soft small">
              Anyone can pick any name. Check the account against a contract or the provider's website first.
            </p>
          </section>
        )}
      </div>
    </Card>
  );
}

function DenyList({ draft: { deny }, onChange }: Part): ReactNode {
  const set = (index: number, entry: Partial<TrustDraft["deny"][number]>): void =>
    onChange({ deny: deny.map((old, at) => (at === index ? { ...old, ...entry } : old)) });
  return (
    <Card isPlain title="Blocked providers">
      <div className="stack">
        {deny.length === 0 ? <p className="soft">Nobody. This list overrides every other rule.</p> : undefined}
        {deny.map(({ provider, reason }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: entries have no other identity while they are typed
          <Entry key={index} provider={provider} onRemove={() => onChange({ deny: deny.toSpliced(index, 1) })}>
            <TextField label="Account" value={provider} onChange={(provider) => set(index, { provider })} />
            <TextField label="Reason" value={reason} onChange={(reason) => set(index, { reason })} />
          </Entry>
        ))}
        <div>
          <Button isSmall onPress={() => onChange({ deny: [...deny, { provider: "", reason: "" }] })}>
            Block a provider
          </Button>
        </div>
      </div>
    </Card>
  );
}

function Numbers({ draft, onChange }: Part): ReactNode {
  type Key = { [K in keyof TrustDraft]: TrustDraft[K] extends string ? K : never }[keyof TrustDraft];
  const field = (
    key: Exclude<Key, "accept">,
    label: string,
    more: { hint?: string; unit?: string } = {},
  ): ReactNode => (
    <TextField
      label={label}
      value={draft[key]}
      onChange={(value) => onChange({ [key]: value })}
      inputMode="decimal"
      {...more}
    />
  );
  return (
    <>
      {draft.accept === "history" ? (
        <Card isPlain title="What counts as a good track record">
          <div className="stack">
            <div className="grid-2">
              {field("leastAligned", "Minimum right answers")}
              {field("mostFaults", "Maximum outvoted answers")}
              {field("mostMissed", "Late or declined, at most", { unit: "% of its jobs" })}
              {field("leastKnownCoPanelists", "Minimum trusted providers in the same job", {
                hint: "A stranger's job counts only if this many providers on your list gave the same answer.",
              })}
            </div>
            <TextField
              label="Requesters whose jobs always count"
              value={draft.knownRequesters}
              onChange={(knownRequesters) => onChange({ knownRequesters })}
              rows={2}
              hint="One account per line. Your own jobs always count."
            />
          </div>
        </Card>
      ) : undefined}
      <Card isPlain title="Limits for each job">
        <div className="stack">
          <Checkbox
            isSelected={draft.onePlacePerOrganization}
            onChange={(onePlacePerOrganization) => onChange({ onePlacePerOrganization })}
          >
            Use only one account per provider
          </Checkbox>
          <div className="grid-2">
            {draft.limits.flatMap((limits, n) =>
              (["leastBond", "highestPrice"] as const).map((key) => (
                <TextField
                  key={limits.token.address + key}
                  label={
                    key === "leastBond"
                      ? `Minimum bond in ${limits.token.symbol}`
                      : `Maximum price in ${limits.token.symbol}`
                  }
                  hint="Per provider. Leave it empty for no limit."
                  inputMode="decimal"
                  value={limits[key]}
                  onChange={(value) => onChange({ limits: draft.limits.with(n, { ...limits, [key]: value }) })}
                />
              )),
            )}
            {field("target", "Minimum chance of a result", { unit: "%" })}
            {field("leastSeats", "Minimum providers")}
            {field("mostSeats", "Maximum providers")}
            {field("mostSpares", "Maximum spares")}
          </div>
        </div>
      </Card>
    </>
  );
}

function Files({
  policy,
  onImport,
}: {
  readonly policy: TrustPolicy;
  readonly onImport: (policy: unknown) => void;
}): ReactNode {
  const { error, run } = useTask();
  const [found, setFound] = useState<TrustPolicy>();
  const read = async (file: File): Promise<void> => {
    setFound(undefined);
    setFound(parseTrustPolicy(readShared(decodeText(new Uint8Array(await file.arrayBuffer())), "a trust policy")));
  };
  return (
    <Card isPlain title="As a file">
      <div className="stack">
        <p className="soft">The same trust.json that the command line reads.</p>
        <div>
          <Button
            isSmall
            onPress={() => saveText("trust.json", `${JSON.stringify(trustToJson(policy), undefined, 2)}\n`)}
          >
            Export trust.json
          </Button>
        </div>
        <FileDrop
          label="Drop a trust.json here"
          button="Choose a file"
          accept={[".json", "application/json"]}
          onFiles={([file]) => {
            if (file !== undefined) void run(() => read(file));
          }}
        />
        {error ? <ErrorNote error={error} /> : undefined}
        {found === undefined ? undefined : (
          <Note tone="warn">
            <p>{describePolicy(found)} This replaces your saved list.</p>
            <Button isSmall onPress={() => onImport(found)}>
              Use this file
            </Button>
          </Note>
        )}
      </div>
    </Card>
  );
}
