declare module "@alpinejs/csp" {
  interface Alpine {
    data<T extends object>(name: string, make: () => T & ThisType<T & { $el: HTMLElement }>): void;
    reactive<T extends object>(state: T): T;
    nextTick(work: () => void): Promise<void>;
    start(): void;
  }
  const alpine: Alpine;
  export default alpine;
}
