import { fetchInvitation, type Invitation, sendReply } from "@quorate/sdk/internal/checks";
import { useMutation, useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useParams } from "wouter";
import { useSession } from "../../connection/index.ts";
import { useSetting } from "../../data/settings.ts";
import { formatStatement } from "../../parts/statements.ts";
import { Button, ButtonLink, ErrorNote, Note, Page, Wait } from "../../ui/index.ts";
import { Question } from "./consent/question.tsx";
import { NoQueryMarket } from "./parts.tsx";

const Identify = lazy(() => import("./answer/identify.tsx"));

type Decision = "agreed" | "declined";

/** What the link of a check opens: a key and a code if they're needed, the consent, and the way back. */
export default function AnswerPage(): ReactNode {
  const { secret } = useParams<{ secret: string }>();
  const { network } = useSession();
  return (
    <Page
      width="narrow"
      title="Someone's asking about you"
      lead="They get an answer only if you agree. See what they'd learn, then decide."
    >
      {network.queryMarket === undefined ? <NoQueryMarket /> : <Fetched key={secret} secret={secret} />}
    </Page>
  );
}

function Fetched({ secret }: { readonly secret: string }): ReactNode {
  const { relays, networkKey } = useSession();
  const fetched = useQuery({
    queryKey: ["invitation", networkKey, secret],
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    async queryFn({ signal }) {
      const invitation = await fetchInvitation(relays, secret, { signal });
      return { invitation, statement: formatStatement(invitation.request.statement) };
    },
  });
  if (fetched.error !== null) return <ErrorNote error={fetched.error} onRetry={() => void fetched.refetch()} />;
  if (fetched.data === undefined) return <Wait>Loading the question</Wait>;

  const { invitation, statement } = fetched.data;
  return (
    <>
      <Question request={invitation.request} statement={statement} back={invitation.returnUrl} problem={undefined} />
      <Steps invitation={invitation} />
    </>
  );
}

function Steps({ invitation }: { readonly invitation: Invitation }): ReactNode {
  const { secret, returnUrl } = invitation;
  const { relays } = useSession();
  const sent = useSetting<Decision>(`reply/${secret}`);
  const [hasDeclined, setDeclined] = useState(false);

  const finish = async (decision: Decision): Promise<void> => {
    await sent.write(decision);
    if (returnUrl !== undefined) location.assign(returnUrl);
  };
  const telling = useMutation({
    mutationFn: () => sendReply(relays, invitation, "declined"),
    onSuccess: () => finish("declined"),
  });

  const backLink = returnUrl && <ButtonLink href={returnUrl}>Go back to {new URL(returnUrl).host}</ButtonLink>;
  if (sent.value !== undefined) {
    return (
      <Note tone="good">
        <p>{sent.value === "agreed" ? "They have your consent." : "They know that you declined, but not why."}</p>
        {backLink}
      </Note>
    );
  }

  if (hasDeclined) {
    return (
      <Note>
        <p>Nothing was signed or sent. If you tell them that you decline, they stop waiting. They don't learn why.</p>
        <div className="row">
          <Button kind="primary" isDisabled={telling.isPending} onPress={() => telling.mutate()}>
            Tell them I decline
          </Button>
          <Button isDisabled={telling.isPending} onPress={() => setDeclined(false)}>
            Look again
          </Button>
        </div>
        {telling.error && <ErrorNote error={telling.error} />}
      </Note>
    );
  }

  return (
    <Suspense fallback={<Wait>Loading the question</Wait>}>
      <Identify invitation={invitation} onSent={() => finish("agreed")} onDecline={() => setDeclined(true)} />
    </Suspense>
  );
}
