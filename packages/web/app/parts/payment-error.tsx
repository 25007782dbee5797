import { isQuorateError } from "@quorate/core";
import { lazy, type ReactNode, Suspense } from "react";
import { ErrorNote, Note } from "../ui/index.ts";

const BackupForm = lazy(() => import("./backup-form.tsx"));

/** Why a payment didn't start. If it only needs a backup, that can be saved right here. */
export function PaymentError({ error }: { readonly error: unknown }): ReactNode {
  if (!isQuorateError(error, "BACKUP_NEEDED")) return <ErrorNote error={error} />;

  return (
    <Suspense>
      <BackupForm next="You can pay now.">
        <Note tone="warn">
          <p role="alert">{error.message}</p>
        </Note>
      </BackupForm>
    </Suspense>
  );
}
