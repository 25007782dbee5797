import { useMutation } from "@tanstack/react-query";
import { ArrowRight, Play } from "lucide-react";
import type { ReactNode } from "react";
import { story } from "../../parts/story.ts";
import { routes } from "../../routes.ts";
import { Button, ButtonLink, ErrorNote } from "../../ui/index.ts";
import styles from "./home.module.css";

/** The pressed button is gone, so keyboard users continue from the result. */
function takeFocus(element: HTMLElement | null): void {
  element?.focus({ preventScroll: true });
}

/** Runs a draw in the browser, and offers to have providers confirm it. */
export function DrawExample(): ReactNode {
  const drawing = useMutation({
    // The engine loads on the first press.
    mutationFn: async () => (await import("./run-draw.ts")).runDraw(new AbortController().signal),
  });
  const winners = drawing.data;
  return (
    <div className={styles.example}>
      <h3>Who wins the three tickets?</h3>
      <ul className={styles.names} aria-label="People on the list">
        {story.names.map((name) => (
          <li key={name} data-won={winners?.includes(name) === true}>
            {name}
          </li>
        ))}
      </ul>
      {winners === undefined ? (
        <div className="row">
          <Button kind="primary" isDisabled={drawing.isPending} onPress={() => drawing.mutate()}>
            <Play size={16} aria-hidden />
            Draw the winners
          </Button>
          <span className="soft small" role="status">
            {drawing.isPending ? "Drawing in this browser…" : "Free, with no wallet."}
          </span>
        </div>
      ) : (
        <div className="stack-tight" role="status" tabIndex={-1} ref={takeFocus}>
          <p>
            <strong>
              {winners.slice(0, -1).join(", ")} and {winners.at(-1)} win.
            </strong>{" "}
            But Ada ran the draw herself. Would you believe her?
          </p>
          <div className="row">
            <ButtonLink kind="primary" href={routes.program(story.program, true)}>
              Let three providers check it
              <ArrowRight size={16} aria-hidden />
            </ButtonLink>
          </div>
          <p className="soft small">
            Ada typed the random number. A real draw locks the list first, and takes its number from a public source.
          </p>
        </div>
      )}
      {drawing.error === null ? undefined : <ErrorNote error={drawing.error} onRetry={() => drawing.mutate()} />}
    </div>
  );
}
