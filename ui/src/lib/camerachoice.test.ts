import { expect, test, vi } from "vitest";
import { cameraAfter, openCamera } from "./camerachoice";

/** failingOnce returns devices whose first request fails. Later requests return their constraints as the stream. */
function failingOnce(name: string): MediaDevices {
  const getUserMedia = vi.fn(async ({ video }: MediaStreamConstraints) => video).mockRejectedValueOnce({ name });
  return { getUserMedia } as unknown as MediaDevices;
}

test.each(["OverconstrainedError", "NotFoundError"])("a camera on the same side replaces one that is gone (%s)", async (name) => {
  const opened = await openCamera(failingOnce(name), { id: "gone", facing: "environment" });
  expect(opened).toEqual({ width: 1280, height: 720, facingMode: "environment" });
});

test("a denied permission is not requested again", async () => {
  await expect(openCamera(failingOnce("NotAllowedError"), { id: "rear" })).rejects.toEqual({ name: "NotAllowedError" });
});

test("switching reaches every camera", () => {
  const next = ["a", "b", "c", "gone", undefined].map((id) => cameraAfter(["a", "b", "c"], id).id);
  expect(next).toEqual(["b", "c", "a", "a", "a"]);
});
