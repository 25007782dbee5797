import type { OwnRecordView, SubjectClient } from "@quorate/sdk/internal/queries";
import { useMutation, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { translateLabel } from "../../../parts/statements.ts";
import { Badge, Button, Card, Empty, ErrorNote, type Tone, Wait } from "../../../ui/index.ts";
import { POLL_INTERVAL_MS, ReadAgain } from "./read-again.tsx";
import { RecordFacts } from "./record-facts.tsx";

const states: Readonly<Record<OwnRecordView["state"], readonly [title: string, tone: Tone, words: string]>> = {
  published: ["Ready", "good", "It's private. People can ask about it, and you decide each time."],
  unpublished: ["Not ready yet", "warn", "Nobody can ask about it yet. This page looks again by itself."],
  foreign: ["Not yours", "bad", "It doesn't match your key. Don't agree to any question, and ask the data provider."],
  changed: ["Changed", "warn", "If that's right, accept it. If not, don't, and ask the data provider."],
};

/** What the provider has on record, checked with the subject's key. */
export function Records({
  subject,
  onRead,
}: {
  readonly subject: SubjectClient;
  readonly onRead: () => void;
}): ReactNode {
  const { networkKey } = useSession();
  const query = useQuery({
    queryKey: ["records", networkKey, subject.publicKey[0].toString()],
    retry: false,
    queryFn: async () => {
      const records = await subject.records();
      onRead();
      return records;
    },
    refetchInterval: ({ state }) =>
      state.data?.some((record) => record.state === "unpublished") === true ? POLL_INTERVAL_MS : false,
  });
  const accepting = useMutation({ mutationFn: (leaf: bigint) => subject.accept(leaf) });
  return (
    <Card title="Your data" aside={<ReadAgain query={query} />}>
      <div className="stack">
        {query.isPending ? <Wait>Loading your records</Wait> : undefined}
        {query.error === null ? undefined : <ErrorNote error={query.error} onRetry={() => void query.refetch()} />}
        {accepting.error === null ? undefined : <ErrorNote error={accepting.error} />}
        {query.data?.length === 0 ? <Empty>This data provider has no record of you.</Empty> : undefined}
        {(query.data ?? []).map((view) => (
          <OneRecord key={`${view.name}/${view.leaf}`} view={view}>
            {view.state === "changed" ? (
              <Button
                isSmall
                isDisabled={accepting.isPending}
                onPress={() => accepting.mutate(view.leaf, { onSuccess: () => void query.refetch() })}
              >
                Accept the change
              </Button>
            ) : undefined}
          </OneRecord>
        ))}
      </div>
    </Card>
  );
}

function OneRecord({ view, children }: { readonly view: OwnRecordView; readonly children?: ReactNode }): ReactNode {
  const { name, record, used, state, changes } = view;
  const [title, tone, words] = states[state];
  return (
    <section className="stack-tight" aria-label={translateLabel(name)}>
      <RecordFacts record={record} used={used} />
      {changes === undefined ? undefined : <p>Your data provider says: {changes.join(", ")}.</p>}
      <p className="soft small">
        <Badge tone={tone}>{title}</Badge> {words}
      </p>
      {children}
    </section>
  );
}
