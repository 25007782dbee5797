import { Component, type ReactNode } from "react";
import { ErrorNote, Note } from "../ui/index.ts";

type Props = { readonly children: ReactNode };
type State = { readonly error: unknown };

/** Shows what broke a page in the place of the page; React offers this to classes alone. */
export class ErrorBoundary extends Component<Props, State> {
  override state: State = { error: undefined };

  static getDerivedStateFromError(error: unknown): State {
    return { error };
  }

  override componentDidCatch(): void {
    // A browser remembers that a part of the app didn't load, until the page is loaded again.
    if (!navigator.onLine) addEventListener("online", this.#reload);
  }

  override componentWillUnmount(): void {
    removeEventListener("online", this.#reload);
  }

  readonly #reload = (): void => location.reload();

  override render(): ReactNode {
    const { error } = this.state;
    if (error === undefined) return this.props.children;
    if (!navigator.onLine)
      return (
        <Note tone="warn">
          <p>You're offline. This page loads as soon as you're back online.</p>
        </Note>
      );
    return <ErrorNote error={error} onRetry={this.#reload} retryLabel="Load the page again" />;
  }
}
