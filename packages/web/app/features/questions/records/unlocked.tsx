import type { SubjectClient } from "@quorate/sdk/queries";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import type { SubjectDomain } from "../../../connection/subject.ts";
import { Card, Disclosure, Wait } from "../../../ui/index.ts";
import { Enroll } from "./enroll.tsx";
import { Log } from "./log.tsx";
import { OwnCard } from "./own-card.tsx";
import { Records } from "./records.tsx";

/** A person's records, link and log, or the form for their first code. */
export default function Unlocked({
  domain,
  subject,
}: {
  readonly domain: SubjectDomain;
  readonly subject: SubjectClient;
}): ReactNode {
  const { networkKey } = useSession();
  const key = subject.publicKey[0].toString();
  const states = useQuery({
    queryKey: ["subject", networkKey, domain.provider, key],
    queryFn: () => subject.states(),
  });
  const kept = states.data ?? [];
  if (!states.isFetched) return <Wait>Loading your records</Wait>;
  if (kept.length === 0) {
    return (
      <Card title="Enter your code">
        <Enroll subject={subject} onEnrolled={() => void states.refetch()} />
      </Card>
    );
  }
  return (
    <>
      <Records subject={subject} onRead={() => void states.refetch()} />
      <OwnCard subject={subject} />
      <Log subject={subject} consents={kept.flatMap(({ consents }) => consents)} />
      <Disclosure title="Enter another code">
        <Enroll subject={subject} onEnrolled={() => void states.refetch()} />
      </Disclosure>
    </>
  );
}
