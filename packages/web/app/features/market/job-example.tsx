import { useMutation } from "@tanstack/react-query";
import { ArrowRight, Play } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { collections, story } from "../../parts/story.ts";
import { routes } from "../../routes.ts";
import { Button, ButtonLink, ErrorNote, Wait } from "../../ui/index.ts";
import styles from "./home.module.css";

const CheatExample = lazy(() => import("./cheat-example.tsx"));

/** Runs a program in the browser, shows what a cheat would get, and offers to have providers confirm the result. */
export function JobExample(): ReactNode {
  const running = useMutation({
    // The engine loads on the first press.
    mutationFn: async () => (await import("./run-example.ts")).findWinner(new AbortController().signal),
  });
  const winner = running.data;

  const [cheats, setCheats] = useState(0);
  const cheatButton = <Button onPress={() => setCheats(cheats + 1)}>Let one provider cheat</Button>;

  return (
    <div className={styles.example}>
      <h3>How much did each team raise?</h3>
      <ul className={styles.names} aria-label="Amounts that were collected">
        {collections.map(([team, amount]) => (
          <li key={amount} data-won={team === winner?.group}>
            {team} {amount}
          </li>
        ))}
      </ul>
      <div className="stack-tight" role="status">
        {winner === undefined ? (
          <div className="row">
            <Button kind="primary" isDisabled={running.isPending} onPress={() => running.mutate()}>
              <Play size={16} aria-hidden />
              Add it up
            </Button>
            {cheatButton}
            <span className="soft small">
              {running.isPending ? "Running in this browser…" : "Free, with no wallet."}
            </span>
          </div>
        ) : (
          <>
            <p>
              <strong>
                {winner.group} wins with {winner.total}.
              </strong>{" "}
              But its own captain added it up. Would you believe her?
            </p>
            <div className="row">
              <ButtonLink kind="primary" href={routes.program(story.program, true)}>
                Let three providers check it
                <ArrowRight size={16} aria-hidden />
              </ButtonLink>
              {cheatButton}
            </div>
            <p className="soft small">You get a certificate that the other teams can check in their own browsers.</p>
          </>
        )}
      </div>
      {running.error === null ? undefined : <ErrorNote error={running.error} onRetry={() => running.mutate()} />}
      {cheats > 0 && (
        <Suspense fallback={<Wait>Running in this browser…</Wait>}>
          <CheatExample attempt={cheats} />
        </Suspense>
      )}
    </div>
  );
}
