import { expect, test, vi } from "vitest";
import { cameraAfter, openCamera } from "./camerachoice";

/** failingOnce returns devices whose first request fails. Later requests return their constraints in the stream. */
function failingOnce(name: string): MediaDevices {
  const getUserMedia = vi.fn(async ({ video }: MediaStreamConstraints) => ({ video, getTracks: () => [] })).mockRejectedValueOnce({ name });
  const enumerateDevices = vi.fn().mockResolvedValue([{ kind: "videoinput", deviceId: "new", label: "Rear" }]);
  return { getUserMedia, enumerateDevices } as unknown as MediaDevices;
}

test.each(["OverconstrainedError", "NotFoundError"])("the front camera replaces one that is gone (%s)", async (name) => {
  const opened = await openCamera(failingOnce(name), { id: "gone", label: "USB" });
  expect(opened).toMatchObject({ video: { facingMode: "user" } });
});

test("a camera with a new id is found by its label", async () => {
  const opened = await openCamera(failingOnce("OverconstrainedError"), { id: "old", label: "Rear" });
  expect(opened).toMatchObject({ video: { deviceId: { exact: "new" } } });
});

test("a denied permission is not requested again", async () => {
  await expect(openCamera(failingOnce("NotAllowedError"), { id: "rear" })).rejects.toEqual({ name: "NotAllowedError" });
});

test("switching reaches every camera", () => {
  const next = ["a", "b", "c", "gone", undefined].map((id) => cameraAfter([{ id: "a" }, { id: "b" }, { id: "c" }], id).id);
  expect(next).toEqual(["b", "c", "a", "a", "a"]);
});
