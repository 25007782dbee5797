import type { ConsentRequest } from "@quorate/proofs/internal";
import type { ReactNode } from "react";
import { AddressName } from "../../../connection/index.ts";
import { translateLabel } from "../../../parts/statements.ts";
import { Facts, Hash, Note } from "../../../ui/index.ts";
import { QuestionText } from "../parts.tsx";

/** What is asked, by whom, and where the person goes afterwards. */
export function Question({
  request,
  statement,
  back,
  problem,
}: {
  readonly request: ConsentRequest;
  readonly statement: string;
  /** Undefined when the link names no page to return to. */
  readonly back: string | undefined;
  /** Why the page that it names isn't used. */
  readonly problem: string | undefined;
}): ReactNode {
  return (
    <div className="stack">
      <QuestionText>{statement}</QuestionText>
      <Parties request={request} back={back} />
      {problem === undefined ? undefined : (
        <Note tone="warn">
          <p>The return page in this link isn't used. {problem} Ask for another link.</p>
        </Note>
      )}
    </div>
  );
}

/** Who asks and who answers. */
function Parties({
  request,
  back,
}: {
  readonly request: ConsentRequest;
  readonly back?: string | undefined;
}): ReactNode {
  return (
    <Facts
      rows={[
        [
          "Asked by",
          request.askerName === undefined ? (
            "Someone who didn't give a name"
          ) : (
            <span key="a">
              “<bdi>{request.askerName}</bdi>” <span className="soft small">Nobody has checked this name.</span>
            </span>
          ),
        ],
        ["Their account", <Hash key="h" value={request.asker} label="address" />],
        ["Answered by", <AddressName key="p" address={request.provider} />],
        ["Based on", translateLabel(request.definition.name)],
        ...(back === undefined ? [] : [["Takes you back to", <code key="b">{back}</code>] as const]),
      ]}
    />
  );
}
