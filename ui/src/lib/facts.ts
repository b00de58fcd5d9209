/**
 * Facts is a stream frame that announces changed facts: the school's data other than check-ins, such as leave or
 * schedules. It covers the Raft indexes above after, up to index.
 */
export interface Facts {
  index: number;
  after: number;
  groups?: number[];
}

/**
 * aboutGroup returns a function that must be called with every frame. That function reports whether the group's
 * attendance may have changed. It always returns true for group 0, and after a missed frame.
 */
export function aboutGroup(group: number): (frame: Facts) => boolean {
  let last: number | undefined;
  return ({ index, after, groups }) => {
    const missed = after !== last;
    last = index;
    return group === 0 || missed || (groups?.includes(group) ?? true);
  };
}
