import type { ConsentRequest } from "@quorate/proofs";
import type { ReactNode } from "react";
import { AddressName } from "../../../connection/index.ts";
import { Card, Facts, Note } from "../../../ui/index.ts";
import styles from "../questions.module.css";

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
    <Card title="The question">
      <div className="stack">
        <p className={styles.sentence}>Is it true that {statement}?</p>
        <Facts
          rows={[
            [
              "Asked by",
              <div key="a" className="stack-tight">
                <AddressName address={request.asker} />
                {request.askerName === undefined ? (
                  <span className="soft small">They didn't give a name.</span>
                ) : (
                  <span>
                    They call themselves “{request.askerName}”.{" "}
                    <span className="soft small">Nobody has checked this name.</span>
                  </span>
                )}
              </div>,
            ],
            ["Answered by", <AddressName key="p" address={request.provider} />],
            ["Based on", request.definition.name],
            ...(back === undefined ? [] : [["Takes you back to", <code key="b">{back}</code>] as const]),
          ]}
        />
        {problem === undefined ? undefined : (
          <Note tone="warn">
            <p>The return page in this link isn't used. {problem} Ask for another link.</p>
          </Note>
        )}
      </div>
    </Card>
  );
}
