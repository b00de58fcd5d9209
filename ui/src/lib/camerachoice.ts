// Selects one of a device's cameras.

/** CameraChoice identifies a camera. An empty choice means the front camera. */
export interface CameraChoice {
  id?: string | undefined;
  label?: string | undefined; // finds the camera again if the browser changes its id between visits
}

const size = { width: 1280, height: 720 };

/** openCamera opens the chosen camera. If that is gone, it opens the front camera. */
export async function openCamera(devices: MediaDevices, { id, label }: CameraChoice): Promise<MediaStream> {
  const open = (which: MediaTrackConstraints): Promise<MediaStream> => devices.getUserMedia({ video: { ...size, ...which } });
  try {
    if (id) return await open({ deviceId: { exact: id } });
  } catch (error) {
    if (!["OverconstrainedError", "NotFoundError"].includes((error as Error).name)) throw error;
  }

  const front = await open({ facingMode: "user" });
  if (!label) return front;
  const chosen = (await listCameras(devices)).find((camera) => camera.label === label);
  if (!chosen) return front;
  for (const track of front.getTracks()) track.stop(); // A phone opens one camera at a time.
  return open({ deviceId: { exact: chosen.id } });
}

/** listCameras returns the cameras. Browsers may reveal them only after one has been opened. */
export async function listCameras(devices: MediaDevices): Promise<Array<{ id: string; label: string }>> {
  const all = await devices.enumerateDevices();
  return all.filter(({ kind, deviceId }) => kind === "videoinput" && deviceId).map(({ deviceId, label }) => ({ id: deviceId, label }));
}

/** cameraAfter returns the camera that follows the current one, or the first camera if the current one is unknown. */
export function cameraAfter(cameras: CameraChoice[], currentID: string | undefined): CameraChoice {
  return cameras[(cameras.findIndex(({ id }) => id === currentID) + 1) % cameras.length] ?? {};
}
