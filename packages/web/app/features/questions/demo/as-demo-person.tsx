import type { SubjectClient } from "@quorate/sdk/queries";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { Demo } from "../../../connection/demo.ts";
import { useSession } from "../../../connection/index.ts";
import { ErrorNote, Note, Wait } from "../../../ui/index.ts";

/** Shows what the demo person sees, without a wallet. */
export function AsDemoPerson({
  demo,
  children,
}: {
  readonly demo: Demo;
  readonly children: (subject: SubjectClient) => ReactNode;
}): ReactNode {
  const { networkKey } = useSession();
  const subject = useQuery({
    queryKey: ["demo", networkKey],
    queryFn: () => demo.subject(),
    staleTime: Number.POSITIVE_INFINITY,
    // It's a client with state of its own.
    structuralSharing: false,
  });
  const { name } = demo.person;
  if (subject.error !== null) return <ErrorNote error={subject.error} onRetry={() => void subject.refetch()} />;
  if (subject.data === undefined) return <Wait>Opening {name}'s records</Wait>;
  return (
    <>
      <Note>
        <p>You're playing {name} now. A real person would see this on their own phone.</p>
      </Note>
      {children(subject.data)}
    </>
  );
}
