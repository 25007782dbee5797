import type { ReactNode } from "react";
import { routes } from "../../../routes.ts";
import { Button, ButtonLink, Disclosure, Note } from "../../../ui/index.ts";
import { refusalWords } from "../words.ts";

/** Explains why the person can't consent to this question. */
export function Refusal({
  code,
  message,
  onRetry,
}: {
  readonly code: string;
  /** The SDK's English explanation. */
  readonly message?: string;
  readonly onRetry?: () => void;
}): ReactNode {
  const words = refusalWords(code);
  return (
    <Note tone="bad">
      <p>
        <strong>{words?.title ?? "You can't agree to this question"}.</strong> {words?.advice}
      </p>
      <code className="soft small">{code}</code>
      {message && (
        <Disclosure title="Details">
          <p lang="en">{message}</p>
        </Disclosure>
      )}
      <div className="row">
        {onRetry === undefined ? undefined : (
          <Button isSmall onPress={onRetry}>
            Look again
          </Button>
        )}
        <ButtonLink isSmall href={routes.records}>
          My records
        </ButtonLink>
      </div>
    </Note>
  );
}
