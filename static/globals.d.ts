/** A beat: the event and the virtual millisecond at which it ends, its caption, and the reason. */
type Beat = { kind: string; event: number; time: number; text: string; why: string };

/** Globals defined by the loader, the page and the single-file build. */
declare global {
  /** The folder with the page's texts, or the texts themselves. */
  var kraftscopeTexts: string | Record<string, string>;
  /** Downloads files, with retries. */
  var kraftscopeDownloads: typeof import('./boot.js').downloads;
  /** Whether that folder has the lists that the worker would otherwise make. */
  var kraftscopeHasCatalogs: boolean | undefined;
  /** The URL of the worker of this build. */
  var kraftscopeWorker: (() => string) | undefined;
  /** Whether the worker and the single file are built after the page has started: `later/deferred.js`. */
  var kraftscopeIsDeferred: boolean | undefined;
  /** The first screen's keyframes: `web/src/platform/welcome.rs` asks for their position. */
  var kraftscopeWelcome: import('./welcome.js').Welcome | undefined;
  /** The stage's size in the prerendered page: `web/src/platform/prerender.rs` asks for it. */
  var kraftscopeShownStage: number[] | undefined;
  /** What replaces local storage in a course system: `web/src/platform/areas.rs` asks for it. */
  var kraftscopeStorage: Pick<Storage, 'length' | 'key' | 'getItem' | 'setItem' | 'removeItem'> | undefined;
  /** Loads a module from `later` and calls one of its functions. */
  var kraftscopeLater: (work: string, ...given: unknown[]) => Promise<unknown>;
  /** How these modules reach the page: `web/src/bridge/host.rs`. */
  var kraftscopeHost: {
    /** Translates a key. */
    say: (key: string) => string;
    /** The fragment of the whiteboard's link, while it is shown. */
    drawing: () => string | undefined;
    /**
     * Reports an event. `warning` has the key of a course system's problem, `banner` the key of why it does not grade and
     * its score, and `student` the name, the id, the stored work and any unsent copies, separated by spaces.
     * `offline` has the state of the offline copy and its percentage.
     */
    tell: (
      event: 'dragging' | 'newer' | 'uncached' | 'offline' | 'building' | 'built' | 'warning' | 'banner' | 'student',
      given?: string[],
    ) => void;
  };
  /** Reports that the page cannot start. */
  var kraftscopeFailed: (error: unknown) => void;
  /** The page's handle: `web/src/bridge/handle.rs`. */
  var kraftscope: {
    load: (text: string) => string | null;
    open: (files: unknown[]) => null;
    play: () => void;
    pause: () => void;
    playing: () => boolean;
    at: () => {
      event: number;
      time: number;
      scene: string;
      beat: Beat | null;
      lesson?: string;
      card?: number;
      cardName?: string;
      challenge?: string;
      reached?: boolean;
    };
    beat: (count?: number) => Beat | null;
    beatBack: (count?: number) => Beat | null;
    beats: (from?: number, to?: number) => Beat[];
    scene: (name: string) => string | null;
    why: (question?: string) => string | null;
    seeAs: (node: string) => string | null;
    scenes: () => string[];
  };
}

export {};
