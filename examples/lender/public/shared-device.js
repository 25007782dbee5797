import { IDLE_LIMIT_MS } from "./sleep.js";

const WARNING_MS = 30_000;

const warning = document.querySelector("#idle");
const tabs = new BroadcastChannel("opened");
tabs.postMessage("");

/**
 * Takes personal data off the screen after two idle minutes, or when another tab opens this site.
 *
 * @param end Removes it.
 * @param goOn Runs when the person asks for more time.
 * @returns The function that starts the two minutes, and starts them again.
 */
export function guardScreen(end, goOn) {
  let deadline = Number.POSITIVE_INFINITY;

  const finish = () => {
    if (deadline === Number.POSITIVE_INFINITY) return;
    deadline = Number.POSITIVE_INFINITY;
    warning.close();
    end();
  };
  const renew = () => {
    deadline = Date.now() + IDLE_LIMIT_MS;
    warning.close();
  };

  // It reads the clock, because timers stop while a tablet sleeps.
  setInterval(() => {
    if (Date.now() >= deadline) finish();
    else if (Date.now() >= deadline - WARNING_MS && !warning.open) warning.showModal();
  }, 1_000);
  tabs.addEventListener("message", finish);

  const stay = () => {
    renew();
    goOn?.();
  };
  warning.querySelector("button").addEventListener("click", stay);
  warning.addEventListener("cancel", stay);
  return renew;
}
