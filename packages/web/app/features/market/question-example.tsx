import { useMutation } from "@tanstack/react-query";
import { EyeOff, ShieldCheck } from "lucide-react";
import type { ReactNode } from "react";
import { Button, ErrorNote, Note } from "../../ui/index.ts";
import styles from "./home.module.css";

/** Verifies a real proof about a made-up person, and lets the visitor try it with the opposite answer. */
export function QuestionExample(): ReactNode {
  const checking = useMutation({
    // The verifier loads on the first press.
    mutationFn: async (answer: boolean) => (await import("./check-sample.ts")).checkSample(answer),
  });
  const { data: isValid, variables: answer = true, isPending, isIdle, error } = checking;

  return (
    <div className={styles.example}>
      <h3>Is the applicant's income at least 100,000 USD?</h3>
      <p className={styles.record}>
        {answer ? <strong>Payroll says yes.</strong> : <strong>You changed it to no.</strong>}
        <EyeOff size={16} aria-hidden />
        <span className="soft">The income stays hidden.</span>
      </p>
      <div className="row">
        <Button kind={isIdle ? "primary" : "secondary"} onPress={() => checking.mutate(isIdle || !answer)}>
          {isIdle && <ShieldCheck size={16} aria-hidden />}
          {isIdle ? "Check the proof" : "Flip the answer and check again"}
        </Button>
        <span className="soft small" role="status">
          {isIdle && "Free, with no wallet."}
          {isPending && "Checking in this browser…"}
        </span>
      </div>
      {error !== null && <ErrorNote error={error} onRetry={() => checking.mutate(answer)} />}
      {isValid !== undefined && <Verdict isValid={isValid} />}
    </div>
  );
}

function Verdict({ isValid }: { readonly isValid: boolean }): ReactNode {
  return (
    <>
      <Note tone={isValid ? "good" : "bad"}>
        {isValid ? (
          <p>
            <strong>The proof is valid.</strong> The answer fits a record that you can't see.
          </p>
        ) : (
          <p>
            <strong>The proof fails.</strong> It fits only the answer that it was made for.
          </p>
        )}
      </Note>
      <p className="soft small">
        Your browser verified a real Groth16 proof. But the person is made up, and it uses test keys, with which proofs
        can be forged. A real check also asks the chain who published the record, and compares the person's ID. No proof
        shows that the record itself is right.
      </p>
    </>
  );
}
